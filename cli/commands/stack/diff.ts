import { keptRevisions, revisionNumbered } from '../../../stackfiles/deploy/history.js';
import { compareStacks } from '../../../stackfiles/plan/compare.js';
import { diffJson, renderDiff } from '../../../stackfiles/plan/format.js';
import { contextOf } from '../../cluster-client.js';
import { exact } from '../../render/visible.js';
import { listNetworks, type AddCommand } from '../shared.js';
import { stackServices } from './load.js';
import { addPlanFormat, type PlanFormat } from './options.js';
import { PROJECT_STACK, withStackFirst } from './project-name.js';
import { ofExistingStack, parseRevision } from './revisions.js';

export const addCommand: AddCommand = (command, app) => {
  command
    .usage('[options] [stack] <from> [to]')
    .argument('[stack]', PROJECT_STACK)
    .argument('[from]', 'number of a revision')
    .argument('[to]', 'number of another revision (default: the services as they are now)');
  addPlanFormat(command, 'Format of the differences').addHelpText(
    'after',
    `
Secrets and configs appear with the names of their versions, and never with their content.
The exit code is 0, with or without differences.

Examples:
  swarm stack diff shop 4 5
  swarm stack diff shop 5      # what has been changed since revision 5?`,
  );
  command.action(
    app.action<PlanFormat>(async (operands, { format, ...detail }) => {
      const [stack = '', first = '', second] = await withStackFirst(app, operands);
      const [from, to] = [parseRevision(first), second === undefined ? null : parseRevision(second)];
      const revisions = await ofExistingStack(app, stack, keptRevisions(contextOf(app), stack));
      const specsOf = (number: number) => revisionNumbered(revisions, stack, number).services;
      const next = to === null ? (await stackServices(app, stack)).map(({ spec }) => spec) : specsOf(to);
      const diff = { stack, from, to, services: compareStacks(specsOf(from), next, await listNetworks(app)) };
      app.io.out(format === 'json' ? exact(`${JSON.stringify(diffJson(diff))}\n`) : renderDiff(diff, detail));
    }),
  );
};

/**
 * `swarm stack diff`: compares two revisions of a stack, or one revision with the services as they are now (`to` is
 * null). The default stack is that of the Compose project in the current folder.
 */
import { fetchRequiredRevisions, getRevisionByNumber } from '../../../client/history.js';
import { compareStacks } from '../../../stackfiles/plan/compare.js';
import { toDiffJson, renderDiff } from '../../../stackfiles/plan/format.js';
import { createClusterContext } from '../../cluster-client.js';
import { toRawOutput } from '../../render/escape.js';
import { listNetworks, type AddCommand } from '../shared.js';
import { fetchStackServices } from './load.js';
import { addPlanFormat, type PlanFormatFlags } from './options.js';
import { PROJECT_STACK_HELP, withStackOperand } from './project-name.js';
import { withStackExistenceCheck, parseRevision } from './revisions.js';

export const addCommand: AddCommand = (command, app) => {
  command
    .usage('[options] [stack] <from> [to]')
    .argument('[stack]', PROJECT_STACK_HELP)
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
    app.action<PlanFormatFlags>(async (operands, { format, ...detail }) => {
      const [stack = '', first = '', second] = await withStackOperand(app, operands);
      const [from, to] = [parseRevision(first), second === undefined ? null : parseRevision(second)];
      const revisions = await withStackExistenceCheck(
        app,
        stack,
        fetchRequiredRevisions(createClusterContext(app), stack),
      );
      const getRevisionSpecs = (number: number) => getRevisionByNumber(revisions, stack, number).services;
      const targetSpecs =
        to === null ? (await fetchStackServices(app, stack)).map(({ spec }) => spec) : getRevisionSpecs(to);
      const diff = {
        stack,
        from,
        to,
        services: compareStacks(getRevisionSpecs(from), targetSpecs, await listNetworks(app)),
      };
      app.io.out(
        format === 'json' ? toRawOutput(`${JSON.stringify(toDiffJson(diff, detail))}\n`) : renderDiff(diff, detail),
      );
    }),
  );
};

import { keptRevisions } from '../../../stackfiles/deploy/history.js';
import { contextOf } from '../../cluster-client.js';
import { renderList } from '../../render/list.js';
import { stackRevisionColumns, stackRevisionRows } from '../../render/stack-history.js';
import { exact } from '../../render/visible.js';
import type { AddCommand } from '../shared.js';
import { PROJECT_STACK, stackOrProject } from './project-name.js';
import { ofExistingStack } from './revisions.js';

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('[stack]', PROJECT_STACK)
    .option(
      '--format <string>',
      "Format output: 'table', 'json', 'table TEMPLATE' or a Go template such as '{{.Revision}}'",
    )
    .option('--no-trunc', 'Do not truncate output')
    .addHelpText(
      'after',
      `
Each deploy, rollback or removal that changes something is a revision. The newest is at the end.
CHANGES names the services that differ from the revision above: + is new, - is removed.
A "faulty" revision has started, but then crashed or answered with errors. Rollbacks skip it.

Example:
  swarm stack history shop`,
    )
    .action(
      app.action<{ format?: string; trunc: boolean }>(async ([operand], { format = '', trunc }) => {
        const stack = stackOrProject(app.io, operand);
        const revisions = await ofExistingStack(app, stack, keptRevisions(contextOf(app), stack));
        const columns = stackRevisionColumns(app.io.clock.now(), trunc);
        app.io.out(exact(renderList(stackRevisionRows(revisions), columns, { format, quiet: false })));
      }),
    );
};

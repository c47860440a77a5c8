/**
 * `swarm stack history`: lists the revisions of a stack, one for each deploy, rollback or removal that has changed
 * something. The default stack is that of the Compose project in the current folder.
 */
import { fetchRequiredRevisions } from '../../../client/history.js';
import { createClusterContext } from '../../cluster-client.js';
import { renderList } from '../../render/list.js';
import { buildStackRevisionColumns, toStackRevisionRows } from '../../render/stack-history.js';
import { toRawOutput } from '../../render/escape.js';
import type { AddCommand } from '../shared.js';
import { PROJECT_STACK_HELP, resolveStackName } from './project-name.js';
import { withStackExistenceCheck } from './revisions.js';

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('[stack]', PROJECT_STACK_HELP)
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
        const stack = resolveStackName(app.io, operand);
        const revisions = await withStackExistenceCheck(
          app,
          stack,
          fetchRequiredRevisions(createClusterContext(app), stack),
        );
        const columns = buildStackRevisionColumns(app.io.clock.now(), trunc);
        app.io.out(toRawOutput(renderList(toStackRevisionRows(revisions), columns, { format, quiet: false })));
      }),
    );
};

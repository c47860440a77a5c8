/** `swarm service history`: lists a service's revisions, the stored versions to which a rollback can return. */
import { createShowPasswordsOption } from '../../flags/scripting.js';
import { renderList } from '../../render/list.js';
import { buildRevisionColumns } from '../../render/service-history.js';
import { toRawOutput } from '../../render/escape.js';
import { getListFormat, listNetworks, buildListRequest, listTasks, type AddCommand } from '../shared.js';

interface Options {
  format?: string;
  trunc: boolean;
  showPasswords?: boolean;
}

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('<service>', 'name, id or the beginning of an id')
    .option(
      '--format <string>',
      "Format output: 'table', 'json', 'table TEMPLATE' or a Go template such as '{{.Revision}}'",
    )
    .option('--no-trunc', 'Do not truncate output')
    .addOption(createShowPasswordsOption());
  command.addHelpText(
    'after',
    `
The last line is the present version. Scaling, a new login for the registry and --force make no revision.

The outcome is "good" once a version has run well, "failed" if it has only failed, and "untried" until either is known.
A good version whose last tasks have failed again and again is "good, then crashed". A rollback may still choose it.
The author is what the client claimed: user@host, or $SWARM_AUTHOR if that was set. Changes by the managers have none.

Examples:
  swarm service history web
  swarm service rollback --to 3 web`,
  );
  command.action(
    app.action<Options>(async ([ref = ''], options) => {
      const [{ revisions: history }, networks] = await Promise.all([
        app.cluster.listServiceRevisions({ ref }),
        listNetworks(app),
      ]);
      const tasks = await listTasks(app, buildListRequest({}, { service: [history[0]?.service_id ?? ref] }));
      const columns = buildRevisionColumns({
        history,
        networks,
        tasks,
        now: app.io.clock.now(),
        trunc: options.trunc,
        showPasswords: options.showPasswords,
      });
      app.io.out(toRawOutput(renderList(history, columns, getListFormat(options))));
    }),
  );
};

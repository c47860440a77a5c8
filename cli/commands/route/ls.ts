import { renderList } from '../../render/list.js';
import { closedNotes, maintenanceNotes, proxyNotes, routeColumns } from '../../render/route.js';
import { exact } from '../../render/visible.js';
import { isForPeople, listFormat, type AddCommand, type ListOptions } from '../shared.js';

export const addCommand: AddCommand = (command, app) => {
  command
    .option('--format <format>', 'Format output: "table", "json", or a Go template')
    .option('-q, --quiet', 'Only display hosts with their paths')
    .action(
      app.action<ListOptions>(async (_, options) => {
        const { io } = app;
        const list = await app.cluster.listRoutes({});
        const { routes, proxies, maintenance } = list;
        const now = io.clock.now();
        io.out(exact(renderList(routes, routeColumns(list, now), listFormat(options))));
        if (!isForPeople(options)) return;
        if (routes.length === 0) io.err('No service has a route. Add one with "x-route" or --route.\n');
        for (const note of [...maintenanceNotes(maintenance, now), ...closedNotes(routes), ...proxyNotes(proxies)])
          io.err(`${note}\n`);
      }),
    );
};

/**
 * `swarm route ls`: lists the routes of the cluster's reverse proxy. A route sends the HTTP requests for a host name
 * and URL path to a service. Notes on stderr list the host names in maintenance mode (which get a page with status
 * 503), the closed routes (which answer no client), and problems of the nodes' proxies.
 */
import { renderList } from '../../render/list.js';
import { listMaintenanceNotes, listProxyNotes, buildRouteColumns } from '../../render/route.js';
import { toRawOutput } from '../../render/escape.js';
import { isHumanOutput, getListFormat, type AddCommand, type ListOptions } from '../shared.js';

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
        io.out(toRawOutput(renderList(routes, buildRouteColumns(list, now), getListFormat(options))));
        if (!isHumanOutput(options)) return;
        if (routes.length === 0) io.err('No service has a route. Add one with "x-route" or --route.\n');
        for (const note of [
          ...listMaintenanceNotes(maintenance, now),

          ...listProxyNotes(proxies),
        ])
          io.err(`${note}\n`);
      }),
    );
};

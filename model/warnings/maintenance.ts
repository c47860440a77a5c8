/**
 * Warns if a service gets an HTTP route for a host name that still has a maintenance page (a static page that the
 * reverse proxy shows for all requests). Such a page stays when the host's routes are removed, so visitors of the new
 * route could see HTML that another stack has set. `before` is the service's spec before the change.
 */
import type { ClusterAccess } from '../cluster-access.js';
import { shellQuote } from '../../lib/shell-quote.js';
import { STACK_LABEL } from '../labels.js';
import type { ProposedChanges } from './proposal.js';
import { createWarning, type Warning } from './warning.js';

export async function listInheritedMaintenanceWarnings(
  { services }: ProposedChanges,
  { cluster, call }: ClusterAccess<'listRoutes'>,
): Promise<Warning[]> {
  const newHosts = services.flatMap(({ spec, before }) =>
    [...new Set(spec.routes.map(({ host }) => host))]
      .filter((host) => !before?.routes.some((route) => route.host === host))
      .map((host) => ({ spec, host })),
  );
  if (newHosts.length === 0) return [];
  const { routes, maintenance } = await cluster.listRoutes({}, call);
  return newHosts.flatMap(({ spec, host }) => {
    const page = maintenance.find((entry) => entry.host === host);
    const isOwn = routes.some(({ route, stack }) => route.host === host && stack === spec.labels[STACK_LABEL]);
    if (!page || isOwn) return [];
    return createWarning(
      'inherited_maintenance_page',
      `${spec.name}: ${host} has a maintenance page from before this route, which another stack may have set. ` +
        `All visitors get that page, also without a password. To end it: swarm route maintenance off ${shellQuote(host)}`,
    );
  });
}

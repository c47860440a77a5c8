/**
 * Handles the web UI's call for HTTP routes and proxies. It returns what `swarm route ls` shows. A route leads from a
 * host name and a URL path to a service, or redirects, and the reverse proxy on each node serves it. The service ""
 * selects the routes of all services.
 */
import * as v from 'valibot';
import type { RouteState } from '../../model/cluster-api.js';
import { getRouteKey, formatRouteUrl, getServedRoutes } from '../../model/route/hosts.js';
import { getMaintenanceHosts } from '../../model/route/maintenance.js';
import { leadsToTasks } from '../../model/route/ports.js';
import { toProxyProblem } from '../../model/route/proxy-problem.js';
import { formatRuleOptions } from '../../model/route/rules.js';
import type { ProxyReport } from '../../proto/gen/swarm/v1/ProxyReport.js';
import type { ProxySummary, RouteViewCalls, RoutesOverview, RouteSummary } from '../protocol/routes.js';
import type { WebUiCallContext } from './context.js';
import type { RefreshInterval } from './repeat.js';
import { defineLiveQuery, nameSchema, type CallHandlerMap } from './call-handler.js';

/**
 * Polls, since the server's cached cluster state (the mirror) has no certificates, and so does not change when one is
 * issued.
 */
const REFRESH_INTERVAL: RefreshInterval = { minMs: 1_000, maxMs: 3_000 };

export const routeHandlers: CallHandlerMap<RouteViewCalls> = {
  routes: defineLiveQuery(
    'view',
    v.object({ service: v.union([v.literal(''), nameSchema]) }),
    fetchRoutes,
    REFRESH_INTERVAL,
  ),
};

async function fetchRoutes(
  { service }: { service: string },
  { cluster, call, mirror }: WebUiCallContext,
): Promise<RoutesOverview> {
  // Skip the request if no service has a route.
  if (!mirror.state.services.values().some((service) => getServedRoutes(service).length > 0))
    return { routes: [], proxies: [] };
  const list = await cluster.listRoutes({}, call);
  const { routes, proxies } = list;
  const inMaintenance = getMaintenanceHosts(list);
  return {
    routes: routes
      .filter(({ service_name }) => service === '' || service_name === service)
      .map((report) => toRouteSummary(report, inMaintenance)),
    proxies: proxies.map(toProxySummary),
  };
}

/** `closed` says why the route rejects all requests, or is "". */
function toRouteSummary(report: RouteState, inMaintenance: ReadonlySet<string>): RouteSummary {
  const { route, service_name: service, tasks_serving: serving, tasks_wanted: wanted, certificate } = report;
  const { host, port, redirect } = route;
  return {
    name: getRouteKey(route),
    url: host.startsWith('*') ? '' : formatRouteUrl(route),
    service,
    target: leadsToTasks(route) ? { port, serving, wanted } : { redirect },
    rules: formatRuleOptions(route),
    isInMaintenance: inMaintenance.has(host),
    closed: report.closed,
    certificate: certificate && {
      state: certificate.state,
      issuer: certificate.issuer,
      problem: certificate.problem,
      expiresAt: certificate.not_after,
      nextAttemptAt: certificate.next_attempt,
    },
  };
}

/** `absence` says why the node runs no proxy, or does not answer. */
function toProxySummary({ node_id: nodeId, addr: address, status, absence }: ProxyReport): ProxySummary {
  if (!status) return { nodeId, address, state: 'absent', why: absence, image: '' };
  const problem = toProxyProblem(status);
  return { nodeId, address, state: problem?.kind ?? status.state, why: problem?.reason ?? '', image: status.image };
}

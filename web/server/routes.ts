/** Handles the web UI's call for HTTP routes and proxies. It returns what `swarm route ls` shows. */
import * as v from 'valibot';
import type { RouteState } from '../../model/cluster-api.js';
import { routeKey, routeUrl, servedRoutes } from '../../model/route/hosts.js';
import { hostsInMaintenance } from '../../model/route/maintenance.js';
import { leadsToTasks } from '../../model/route/ports.js';
import { reportedTrouble } from '../../model/route/proxy-trouble.js';
import { rulesInWords } from '../../model/route/rules.js';
import type { ProxyReport } from '../../proto/gen/swarm/v1/ProxyReport.js';
import type { ProxySummary, RouteCalls, Routes, RouteSummary } from '../protocol/routes.js';
import type { Context } from './context.js';
import type { Pace } from './repeat.js';
import { live, name, type Rows } from './row.js';

/**
 * Polls, since the server's cached cluster state (the mirror) has no certificates, and so does not change when one is
 * issued.
 */
const PACE: Pace = { least: 1_000, most: 3_000 };

export const routeRows: Rows<RouteCalls> = {
  routes: live('view', v.object({ service: v.union([v.literal(''), name]) }), routesOf, PACE),
};

async function routesOf({ service }: { service: string }, { cluster, call, mirror }: Context): Promise<Routes> {
  // Skip the request if no service has a route. This also covers managers that are too old to know the call.
  if (![...mirror.state.services.values()].some((service) => servedRoutes(service).length > 0))
    return { routes: [], proxies: [] };
  const list = await cluster.listRoutes({}, call);
  const { routes, proxies } = list;
  const inMaintenance = hostsInMaintenance(list);
  return {
    routes: routes
      .filter(({ service_name }) => service === '' || service_name === service)
      .map((one) => routeSummary(one, inMaintenance)),
    proxies: proxies.map(proxySummary),
  };
}

function routeSummary(report: RouteState, inMaintenance: ReadonlySet<string>): RouteSummary {
  const { route, service_name: service, tasks_serving: serving, tasks_wanted: wanted, certificate } = report;
  const { host, port, redirect } = route;
  return {
    name: routeKey(route),
    url: host.startsWith('*') ? '' : routeUrl(route),
    service,
    target: leadsToTasks(route) ? { port, serving, wanted } : { redirect },
    rules: rulesInWords(route),
    isInMaintenance: inMaintenance.has(host),
    closed: report.closed,
    closedOn: report.closed_on,
    certificate: certificate && {
      state: certificate.state,
      issuer: certificate.issuer,
      problem: certificate.problem,
      expiresAt: certificate.not_after,
      nextAttemptAt: certificate.next_attempt,
    },
  };
}

function proxySummary({ node_id: nodeId, addr: address, status, absence }: ProxyReport): ProxySummary {
  if (!status) return { nodeId, address, state: 'absent', why: absence, image: '' };
  const trouble = reportedTrouble(status);
  return { nodeId, address, state: trouble?.kind ?? status.state, why: trouble?.why ?? '', image: status.image };
}

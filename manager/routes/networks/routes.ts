/**
 * Lists the state of all HTTP routes and of the nodes' reverse proxies, for `swarm route ls` and the web UI. A
 * generator, so that the caller can pause it. Pure. In the result:
 * - `closed`: why a route refuses all requests (its list of users for basic authentication cannot be read), or "".
 * - `internal_root`: the root certificate of the cluster's own CA for websites, which is stored as an issuer with an
 *   empty ACME `directory`.
 * - `maintenance`: the host names that show a maintenance page, without that page's content.
 * - `reserved`: removed routes that a rollback may bring back.
 */
import type { Millis } from '../../../lib/clock.js';
import { compareNaturally } from '../../../lib/human.js';
import { forEachInSteps, type PausableWork } from '../../../lib/slices.js';
import type { RouteList, RouteState } from '../../../model/cluster-api.js';
import { adviseOnDnsName } from '../../../model/dns/advice.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { getNodeName } from '../../../model/node/name.js';
import { buildCertificateReport } from '../../../model/route/certificate-report.js';
import { getRouteKey, listHostRoutes, getServedRoutes } from '../../../model/route/hosts.js';
import { listReservations } from '../../../model/route/reservations.js';
import { compareByHostAndPath } from '../../../model/route/service-routes.js';
import { isProxyDisabled, PROXY_LABEL } from '../../../model/route/settings.js';
import { findUsersProblem } from '../../../model/route/users.js';
import { countServiceTasks } from '../../../model/service/task-counts.js';
import type { CertificateReport } from '../../../proto/gen/swarm/v1/CertificateReport.js';
import type { ProxyReport } from '../../../proto/gen/swarm/v1/ProxyReport.js';
import type { Node } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';

export function* listRoutes(view: StoreView, now: Millis): PausableWork<RouteList> {
  const routes: RouteState[] = [];
  const certificates = new Map<string, CertificateReport | null>();
  const dnsNames = [...view.dnsZones.values()].flatMap(({ status }) => status.names);
  const advice = new Map(dnsNames.map((name) => [name.name, adviseOnDnsName(name)]));
  for (const service of [...view.services.values()].filter((item) => getServedRoutes(item).length > 0)) {
    const { id: service_id, spec } = service;
    const { running_tasks: tasks_serving, desired_tasks: tasks_wanted } = countServiceTasks(view, service);
    const owner = { service_id, service_name: spec.name, stack: spec.labels[STACK_LABEL] ?? '' };
    yield* forEachInSteps(getServedRoutes(service), (route) => {
      const { host } = route;
      if (!certificates.has(host))
        certificates.set(host, buildCertificateReport(listHostRoutes(host, view.services)[0] ?? route, view, now));
      const [certificate, closed] = [certificates.get(host) ?? null, findUsersProblem(route, view.secrets) ?? ''];
      const dns_advice = advice.get(host) ?? '';
      routes.push({ route, ...owner, tasks_serving, tasks_wanted, certificate, closed, dns_advice });
    });
  }
  const proxies = routes.length > 0 ? [...view.nodes.values()].map(buildProxyReport) : [];
  return {
    routes: routes.sort((a, b) => compareByHostAndPath(a.route, b.route)),
    proxies: proxies.sort((a, b) => compareNaturally(a.node_name, b.node_name)),
    internal_root: [...view.issuers.values()].find(({ directory }) => directory === '')?.root ?? '',
    maintenance: view.cluster()?.maintenance.map((item) => ({ ...item, page: '' })) ?? [],
    reserved: listReservations(view.stackRevisions).map(({ route, stack }) => ({ route: getRouteKey(route), stack })),
  };
}

/** The status of a proxy whose node has not reported one yet. */
const STARTING = { state: 'starting', problem: '', image: '', version: '', obstacle: null } as const;

function buildProxyReport(node: Node): ProxyReport {
  const absence = explainMissingProxy(node);
  const status = absence === '' ? (node.description?.proxy ?? STARTING) : null;
  return { node_id: node.id, node_name: getNodeName(node), addr: node.status.addr, status, absence };
}

/** Returns why the node runs no proxy, or "" if it runs one. */
function explainMissingProxy(node: Node): string {
  if (isProxyDisabled(node)) return `it has the label ${PROXY_LABEL}=false`;
  return node.status.state === 'down' ? 'it is down' : '';
}

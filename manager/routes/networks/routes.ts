/** The state of all routes and proxies, for `swarm route ls` and the web UI. Pure. */
import type { Millis } from '../../../lib/clock.js';
import { naturalOrder } from '../../../lib/human.js';
import { eachInSteps, type Steps } from '../../../lib/slices.js';
import type { RouteList, RouteState } from '../../../model/cluster-api.js';
import { nameAdvice } from '../../../model/dns/advice.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { nodeName } from '../../../model/node/name.js';
import { certificateReport } from '../../../model/route/certificate-report.js';
import { routeKey, routesAt, servedRoutes } from '../../../model/route/hosts.js';
import { hostsInMaintenance, knowsRules, needsRules } from '../../../model/route/maintenance.js';
import { listReservations } from '../../../model/route/reservations.js';
import { byHostAndPath } from '../../../model/route/service-routes.js';
import { isExcluded, PROXY_LABEL, runsProxy } from '../../../model/route/settings.js';
import { usersProblem } from '../../../model/route/users.js';
import { taskCounts } from '../../../model/service/task-counts.js';
import type { CertificateReport } from '../../../proto/gen/swarm/v1/CertificateReport.js';
import type { ProxyReport } from '../../../proto/gen/swarm/v1/ProxyReport.js';
import type { Node } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';

export function* listRoutes(view: StoreView, now: Millis): Steps<RouteList> {
  const routes: RouteState[] = [];
  const certificates = new Map<string, CertificateReport | null>();
  const inMaintenance = hostsInMaintenance(view.cluster());
  const tooOld = [...view.nodes.values()].filter((node) => runsProxy(node) && !knowsRules(node)).map(nodeName);
  const names = [...view.dnsZones.values()].flatMap(({ status }) => status.names);
  const advice = new Map(names.map((name) => [name.name, nameAdvice(name)]));
  for (const service of [...view.services.values()].filter((one) => servedRoutes(one).length > 0)) {
    const { id: service_id, spec } = service;
    const { running_tasks: tasks_serving, desired_tasks: tasks_wanted } = taskCounts(view, service);
    const owner = { service_id, service_name: spec.name, stack: spec.labels[STACK_LABEL] ?? '' };
    const closed_on = needsRules(servedRoutes(service), inMaintenance) ? tooOld.sort(naturalOrder) : [];
    yield* eachInSteps(servedRoutes(service), (route) => {
      const { host } = route;
      if (!certificates.has(host))
        certificates.set(host, certificateReport(routesAt(host, view.services)[0] ?? route, view, now));
      const [certificate, closed] = [certificates.get(host) ?? null, usersProblem(route, view.secrets) ?? ''];
      const dns_advice = advice.get(host) ?? '';
      routes.push({ route, ...owner, tasks_serving, tasks_wanted, certificate, closed, closed_on, dns_advice });
    });
  }
  const proxies = routes.length > 0 ? [...view.nodes.values()].map(proxyReport) : [];
  return {
    routes: routes.sort((a, b) => byHostAndPath(a.route, b.route)),
    proxies: proxies.sort((a, b) => naturalOrder(a.node_name, b.node_name)),
    internal_root: [...view.issuers.values()].find(({ directory }) => directory === '')?.root ?? '',
    maintenance: view.cluster()?.maintenance.map((one) => ({ ...one, page: '' })) ?? [],
    reserved: listReservations(view.stackRevisions).map(({ route, stack }) => ({ route: routeKey(route), stack })),
  };
}

const STARTING = { state: 'starting', problem: '', image: '', obstacle: null } as const;

function proxyReport(node: Node): ProxyReport {
  const absence = absenceOf(node);
  const status = absence === '' ? (node.description?.proxy ?? STARTING) : null;
  return { node_id: node.id, node_name: nodeName(node), addr: node.status.addr, status, absence };
}

function absenceOf(node: Node): string {
  if (isExcluded(node)) return `it has the label ${PROXY_LABEL}=false`;
  if (node.status.state === 'down') return 'it is down';
  return runsProxy(node) ? '' : 'its version of swarm-ts is too old';
}

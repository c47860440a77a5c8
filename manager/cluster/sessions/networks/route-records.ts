/** Derives the records for the nodes' proxies (proto/route.proto) from stored objects. Pure. */
import { millisToNanos } from '../../../../lib/clock.js';
import { findSystemImage } from '../../../../model/image/system-images.js';
import { STACK_LABEL } from '../../../../model/labels.js';
import { drainOf } from '../../../../model/route/drain.js';
import { formerSite, siteInSecret } from '../../../../model/route/former-certificate.js';
import { isWildcard, routesAt, servedRoutes } from '../../../../model/route/hosts.js';
import { hostsInMaintenance, needsRules } from '../../../../model/route/maintenance.js';
import { formerPort, leadsToTasks } from '../../../../model/route/ports.js';
import { acmeAccountOf, proxyImageOf } from '../../../../model/route/settings.js';
import { usersInSecret } from '../../../../model/route/users.js';
import { canaryPercent } from '../../../../model/service/canary.js';
import { awaitsPort } from '../../../../model/task/readiness.js';
import { isAtLeast, isTerminal } from '../../../../model/task/state.js';
import type { UserList } from '../../../../proto/gen/swarm/v1/UserList.js';
import type { Route, Service, Task } from '../../../../proto/types.js';
import type { StoreView } from '../../../store/types.js';
import { expectsTask } from './expected-task.js';
import { isServing, PROXY, withoutPrefix, type ProjectedRecord } from './records.js';

export function proxyRecord(view: StoreView): ProjectedRecord {
  const cluster = view.cluster();
  const image = proxyImageOf(cluster);
  const value = {
    key: 'proxy',
    image,
    pinned_image: findSystemImage(cluster, image)?.pin ?? '',
    trusted_networks: cluster?.spec.proxy?.trusted_networks ?? [],
    acme_thumbprint: acmeAccountOf(cluster, view.issuers.values())?.thumbprint ?? '',
    maintenance: cluster?.maintenance ?? [],
  };
  return { group: PROXY, kind: 'proxies', value };
}

export function routeRecords(service: Service, view: StoreView): ProjectedRecord[] {
  const { name, labels, sticky } = service.spec;
  const routes = servedRoutes(service);
  if (routes.length === 0) return [];
  const percent = canaryPercent(service);
  const share = percent === undefined ? {} : { canary_percent: percent };
  const stack = routes.some((route) => route.log_requests) ? (labels[STACK_LABEL] ?? '') : '';
  const ids = needsRules(routes, hostsInMaintenance(view.cluster()))
    ? { key: `${service.id}.guarded`, guarded_id: service.id }
    : { key: service.id, guarded_id: '' };
  const value = {
    ...ids,
    name,
    stack,
    routes: routes.map(forProxies),
    sticky,
    ...share,
    user_lists: userLists(routes, view),
    expects_task: expectsTask(service, view),
    drain: millisToNanos(drainOf(service.spec)),
  };
  return [{ group: PROXY, kind: 'routes', value }];
}

/** Nodes before 0.11.0 refuse a wildcard with `acme`. To a proxy, all sources of certificates are the same. */
const forProxies = (route: Route): Route =>
  route.tls === 'acme' && isWildcard(route.host) ? { ...route, tls: 'internal' } : route;

function userLists(routes: readonly Route[], view: StoreView): UserList[] {
  return [...new Set(routes.flatMap(({ users }) => users?.secret_id ?? []))].flatMap((secret_id) => {
    const read = usersInSecret(view.secrets.get(secret_id));
    return 'users' in read ? { secret_id, users: read.users } : [];
  });
}

export function targetRecords(task: Task, view: StoreView): ProjectedRecord[] {
  if (isLost(task, view)) return [{ group: PROXY, kind: 'lost', value: { key: task.id } }];
  const service = view.services.get(task.service_id);
  const routes = service ? servedRoutes(service) : [];
  if (!routes.some(leadsToTasks) || !isServing(task, view) || awaitsPort(task)) return [];
  const [address] =
    task.networks.find(({ network_id }) => view.networks.get(network_id)?.spec.ingress)?.addresses ?? [];
  if (address === undefined) return [];
  const { id: key, service_id, canary } = task;
  const value = { key, service_id, address: withoutPrefix(address), port: formerPort(task, { routes }) ?? 0, canary };
  return [{ group: PROXY, kind: 'targets', value }];
}

const isLost = (task: Task, view: StoreView): boolean =>
  view.nodes.get(task.node_id)?.status.state === 'down' &&
  !isServing(task, view) &&
  isAtLeast(task.status.state, 'running') &&
  !isTerminal(task.status.state) &&
  isRouted(task, view);

/** Whether proxies may have sent requests to the task. */
export const isRouted = (task: Task, view: StoreView): boolean =>
  task.route_ports.length > 0 || (view.services.get(task.service_id)?.spec.routes.some(leadsToTasks) ?? false);

export function certificateRecords(host: string, view: StoreView): ProjectedRecord[] {
  const [route] = routesAt(host, view.services);
  if (!route || route.tls === 'none') return [];
  const pem =
    route.tls === 'secret'
      ? siteInSecret(route.secret_id, view)?.pem
      : (issuedPem(host, view) ?? formerSite(host, view)?.pem);
  return pem === undefined ? [] : [{ group: PROXY, kind: 'certificates', value: { key: host, pem } }];
}

function issuedPem(host: string, view: StoreView): string | undefined {
  const issued = view.certificates.byHost(host)?.issued;
  return issued ? `${issued.chain.trimEnd()}\n${issued.key}` : undefined;
}

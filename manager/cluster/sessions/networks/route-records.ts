/**
 * Derives from stored objects the records that configure the HTTP reverse proxy on each node (proto/route.proto): its
 * settings, each service's routes (host and path), the targets (tasks that get requests), and TLS certificates. A
 * record's `group` selects the nodes that get it. Pure.
 */
import { millisToNanos } from '../../../../lib/clock.js';
import { findSystemImage, getNodeProxyImages, resolveSystemImage } from '../../../../model/image/system-images.js';
import { STACK_LABEL } from '../../../../model/labels.js';
import { getServiceDrainTimeout, isDraining } from '../../../../model/route/drain.js';
import { findFormerSitePem, readSitePemFromSecret } from '../../../../model/route/former-certificate.js';
import { listHostRoutes, getServedRoutes } from '../../../../model/route/hosts.js';
import { findFormerRoutePort, leadsToTasks } from '../../../../model/route/ports.js';
import { findAcmeAccount, getProxyImage } from '../../../../model/route/settings.js';
import { readUsersFromSecret } from '../../../../model/route/users.js';
import { getCanaryTrafficPercent } from '../../../../model/service/canary.js';
import { isWaitingForPort } from '../../../../model/task/readiness.js';
import { isAtLeast, isDesiredToRun, isTerminal } from '../../../../model/task/state.js';
import type { RoutedService } from '../../../../proto/gen/swarm/v1/RoutedService.js';
import type { UserList } from '../../../../proto/gen/swarm/v1/UserList.js';
import type { Route, Service, Task } from '../../../../proto/types.js';
import { isTaskExpected } from '../../../rules/disruption/expected-task.js';
import { awaitsFirstStart } from '../../../rules/tasks/first-start.js';
import type { StoreView } from '../../../store/types.js';
import { isServing, PROXY, stripPrefixLength, type ProjectedRecord } from './records.js';

/**
 * Returns the settings of all proxies. `pinned_image` is the proxy's image with its digest, `acme_thumbprint` lets a
 * proxy answer ACME's HTTP-01 challenges, and `maintenance` has the maintenance pages.
 */
export function buildProxyRecord(view: StoreView): ProjectedRecord {
  const cluster = view.cluster();
  const image = getProxyImage(cluster);
  const value = {
    key: 'proxy',
    image: resolveSystemImage(cluster, image),
    pinned_image: findSystemImage(cluster, image)?.pin ?? '',
    node_images: getNodeProxyImages(cluster),
    trusted_networks: cluster?.spec.proxy?.trusted_networks ?? [],
    acme_thumbprint: findAcmeAccount(cluster, view.issuers.values())?.thumbprint ?? '',
    maintenance: cluster?.maintenance ?? [],
  };
  return { group: PROXY, kind: 'proxies', value };
}

/**
 * Returns the record with a service's routes. `expects_task` tells proxies to queue requests, since a task will soon
 * serve. `canary_percent` is the share of requests for canaries, the tasks that try a new version.
 */
export function buildRouteRecords(service: Service, view: StoreView, awaitedServices: string[]): ProjectedRecord[] {
  const { name, labels, sticky } = service.spec;
  const routes = getServedRoutes(service);
  if (routes.length === 0) return [];
  const percent = getCanaryTrafficPercent(service);
  const canaryShare = percent === undefined ? {} : { canary_percent: percent };
  const stack = routes.some((route) => route.log_requests) ? (labels[STACK_LABEL] ?? '') : '';
  const value = {
    key: service.id,
    name,
    stack,
    routes: [...routes],
    sticky,
    ...canaryShare,
    user_lists: buildUserLists(routes, view),
    ...assessGap(service, view),
    awaited_services: awaitedServices,
    drain: millisToNanos(getServiceDrainTimeout(service.spec)),
  };
  return [{ group: PROXY, kind: 'routes', value }];
}

/** Returns the fields of a service's record that say what proxies do while no task serves. They depend on its tasks. */
export const assessGap = (service: Service, view: StoreView): Pick<RoutedService, 'expects_task' | 'is_upgrading'> => ({
  expects_task: isTaskExpected(service, view),
  is_upgrading: awaitsFirstStart(service, view),
});

/** Returns the users and password hashes for routes with basic authentication. */
function buildUserLists(routes: readonly Route[], view: StoreView): UserList[] {
  return [...new Set(routes.flatMap(({ users }) => users?.secret_id ?? []))].flatMap((secret_id) => {
    const parsed = readUsersFromSecret(view.secrets.get(secret_id));
    return 'users' in parsed ? { secret_id, users: parsed.users } : [];
  });
}

/**
 * Returns the address at which proxies reach the task, if it should get requests. `port` is 0, unless the task listens
 * on the port of an earlier version of the route. For a task on a node that is down, returns a `lost` record, and for
 * one that awaits its signal, a `stopping` record.
 */
export function buildTargetRecords(task: Task, view: StoreView): ProjectedRecord[] {
  if (isLostTarget(task, view)) return [{ group: PROXY, kind: 'lost', value: { key: task.id } }];
  if (isStoppingTarget(task, view))
    return [{ group: PROXY, kind: 'stopping', value: { key: task.id, is_draining: isDraining(task) } }];
  const service = view.services.get(task.service_id);
  const routes = service ? getServedRoutes(service) : [];
  if (!routes.some(leadsToTasks) || !isServing(task, view) || isWaitingForPort(task)) return [];
  const [address] =
    task.networks.find(({ network_id }) => view.networks.get(network_id)?.spec.ingress)?.addresses ?? [];
  if (address === undefined) return [];
  const { id: key, service_id, canary } = task;
  const value = {
    key,
    service_id,
    address: stripPrefixLength(address),
    port: findFormerRoutePort(task, { routes }) ?? 0,
    canary,
  };
  return [{ group: PROXY, kind: 'targets', value }];
}

/** Whether proxies may still have connections to the task, although its node is down. */
const isLostTarget = (task: Task, view: StoreView): boolean =>
  view.nodes.get(task.node_id)?.status.state === 'down' &&
  !isServing(task, view) &&
  isAtLeast(task.status.state, 'running') &&
  !isTerminal(task.status.state) &&
  isRouted(task, view);

const isStoppingTarget = (task: Task, view: StoreView): boolean =>
  task.route_ports.length > 0 && !isDesiredToRun(task) && task.status.state === 'running' && !isServing(task, view);

/**
 * Whether proxies may have sent requests to the task. `route_ports` are the ports to which its service's routes led
 * while the task had the service's current version.
 */
export const isRouted = (task: Task, view: StoreView): boolean =>
  task.route_ports.length > 0 || (view.services.get(task.service_id)?.spec.routes.some(leadsToTasks) ?? false);

/**
 * Returns the certificate and key for a host name: from the user's secret, or else the issued one. Until one is issued,
 * the host's former certificate is used.
 */
export function buildCertificateRecords(host: string, view: StoreView): ProjectedRecord[] {
  const [route] = listHostRoutes(host, view.services);
  if (!route || route.tls === 'none') return [];
  const pem =
    route.tls === 'secret'
      ? readSitePemFromSecret(route.secret_id, view)?.pem
      : (findIssuedPem(host, view) ?? findFormerSitePem(host, view)?.pem);
  return pem === undefined ? [] : [{ group: PROXY, kind: 'certificates', value: { key: host, pem } }];
}

function findIssuedPem(host: string, view: StoreView): string | undefined {
  const issued = view.certificates.byHost(host)?.issued;
  return issued ? `${issued.chain.trimEnd()}\n${issued.key}` : undefined;
}

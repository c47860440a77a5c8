/**
 * Computes HAProxy's desired backends, servers, rules and route maps from the records that the managers send. A route
 * map leads from "host/path/" to a destination: a backend, or a fixed response of the proxy itself. Pure.
 */
import type { Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { renderMaintenancePage } from '../../model/route/maintenance.js';
import { leadsToTasks } from '../../model/route/ports.js';
import { replacesPath, splitRedirect } from '../../model/route/redirects.js';
import { isGuardedRoute } from '../../model/route/rules.js';
import type { RoutedService } from '../../proto/gen/swarm/v1/RoutedService.js';
import type { RouteTarget } from '../../proto/gen/swarm/v1/RouteTarget.js';
import type { Route } from '../../proto/types.js';
import type { ProxyRecords } from './records.js';
import { buildRouteRules } from './rules.js';
import {
  toFixedResponse,
  toServiceDestination,
  formatBackendName,
  CHALLENGE_PATH,
  withRequestLogging,
  formatServerName,
  type ProxyPlan,
  type BackendRules,
  type ServerWeights,
} from './setup.js';
import { computeWeights } from './weights.js';

/**
 * The managers' records. `targets` are the tasks that serve requests, and `avoided` the ids of the tasks that this node
 * cannot reach. `gaps` has, for each service without a serving task, the time at which that outage began. A record's
 * `key` is the id of its service or task.
 */
type PlanRecords = Pick<ProxyRecords, 'proxy' | 'services' | 'targets' | 'avoided' | 'gaps' | 'dependencyWaits'>;

/** `certifiedHosts` are the hosts for which the proxy has a certificate. */
export function computeProxyPlan(
  { proxy, services, targets, avoided, gaps, dependencyWaits }: PlanRecords,
  certifiedHosts: Pick<ReadonlySet<string>, 'has'>,
): ProxyPlan {
  const backends = new Map<string, ServerWeights>();
  const rules = new Map<string, BackendRules>();
  /**
   * By backend: the time until which it queues ("holds") requests, because its service has no task or waits for
   * another. A route that has turned this off (`hold_off`) queues none.
   */
  const queueDeadlines = new Map<string, Millis>();
  const [http, https] = [new Map<string, string>(), new Map<string, string>()];
  const targetsByService = Map.groupBy(sortByKey(targets), (target) => target.service_id);
  /**
   * The response to the HTTP-01 challenges of an ACME certificate authority. Until the cluster has an ACME account, it
   * is the fixed response `unknown`, which is a 404.
   */
  const acmeChallengeResponse = proxy?.acme_thumbprint
    ? toFixedResponse('challenge', proxy.acme_thumbprint)
    : toFixedResponse('unknown');

  const ensureBackend = (service: RoutedService, route: Route): string => {
    const { key, sticky } = service;
    const { port, protocol, idle_timeout: timeout } = route;
    const routeRules = getRulesByRoute(service).get(route);
    if (routeRules) rules.set(routeRules.name, routeRules);
    const name = formatBackendName({
      serviceId: key,
      port,
      protocol,
      isSticky: sticky,
      timeout: timeout / 1e6,
      rules: routeRules?.name ?? '',
    });
    if (!backends.has(name))
      backends.set(
        name,
        buildServers(preferReachable(targetsByService.get(key) ?? [], service, avoided), service, route),
      );
    const starts = [gaps.get(key), dependencyWaits.get(key)].filter((start) => start !== undefined);
    if (starts.length > 0 && !route.hold_off) queueDeadlines.set(name, Math.max(...starts) + limits.route_hold_ms);
    return name;
  };

  // A host uses TLS if any of its routes does. They may disagree while a user changes `tls` in one service after the
  // other.
  const allRoutes = [...services.values()].flatMap(({ routes }) => routes);
  const tlsHosts = new Set(allRoutes.flatMap(({ host, tls }) => (tls === 'none' ? [] : host)));
  const maintenancePages = new Map(proxy?.maintenance.map(({ host, page }) => [host, buildMaintenanceResponse(page)]));

  for (const service of sortByKey(services)) {
    for (const route of service.routes) {
      const { host } = route;
      const isHttpOnly = !tlsHosts.has(host);
      // The backend is created even while the host shows a maintenance page, so that neither the start nor the end of
      // maintenance needs a reload of HAProxy.
      const normalDestination = leadsToTasks(route)
        ? toServiceDestination(ensureBackend(service, route), service.is_upgrading)
        : buildRedirectResponse(route);
      const page = maintenancePages.get(host);
      const [path, destination] = page === undefined ? [route.path, normalDestination] : ['', page];
      /**
       * For a TLS host, plain HTTP is redirected to HTTPS, or gets a 503 (`uncertified`) while the host has no
       * certificate.
       */
      const httpDestination = isHttpOnly
        ? destination
        : toFixedResponse(certifiedHosts.has(host) ? 'to_https' : 'uncertified');
      // Paths of this host that have no route must not fall through to the route of a wildcard host.
      const root = `${host}/`;
      if (!http.has(root)) http.set(root, isHttpOnly ? toFixedResponse('unknown') : httpDestination);
      if (!https.has(root)) https.set(root, toFixedResponse('unknown'));
      const withLogging = (to: string): string => (route.log_requests ? withRequestLogging(to, service.key) : to);
      http.set(`${host}${path}/`, withLogging(httpDestination));
      if (isHttpOnly) continue;
      https.set(`${host}${path}/`, withLogging(destination));
      http.set(`${host}${CHALLENGE_PATH}`, acmeChallengeResponse);
    }
  }
  return {
    backends,
    routes: { http, https },
    rules,
    holds: queueDeadlines,
  };
}

function buildRedirectResponse(route: Route): string {
  if (!replacesPath(route)) return toFixedResponse('redirect', route.redirect);
  const { origin, path } = splitRedirect(route.redirect);
  return toFixedResponse('moved', `${route.path}=${path}=${origin}`);
}

const buildMaintenanceResponse = (page: string): string =>
  toFixedResponse('maintenance', Buffer.from(page || renderMaintenancePage()).toString('base64'));

/**
 * Caches the rules of routes (access control, rate limits and so on), since tasks change far more often than the
 * records of their services.
 */
const rulesCache = new WeakMap<RoutedService, ReadonlyMap<Route, BackendRules | undefined>>();

function getRulesByRoute(service: RoutedService): ReadonlyMap<Route, BackendRules | undefined> {
  const cached = rulesCache.get(service);
  if (cached) return cached;
  /** The routes that restrict access by address, password or rate. */
  const guardedRoutesByHost = Map.groupBy(service.routes.filter(isGuardedRoute), ({ host }) => host);
  const rules = new Map(
    service.routes.map((route) => [
      route,
      buildRouteRules(route, guardedRoutesByHost.get(route.host) ?? [], service.user_lists),
    ]),
  );
  rulesCache.set(service, rules);
  return rules;
}

/**
 * Omits the unreachable tasks, provided that a reachable task can take the requests. A canary task (one of a new
 * version) cannot take them if its share of the traffic (`canary_percent`) is 0.
 */
function preferReachable(
  targets: RouteTarget[],
  service: RoutedService,
  unreachableTaskIds: ReadonlySet<string>,
): RouteTarget[] {
  const reachable = targets.filter(({ key }) => !unreachableTaskIds.has(key));
  return reachable.some(({ canary }) => !canary || service.canary_percent !== 0) ? reachable : targets;
}

function buildServers(targets: readonly RouteTarget[], service: RoutedService, route: Route): ServerWeights {
  return new Map(
    computeWeights(targets, service).map(([{ key, address, port }, weight]) => [
      formatServerName({ taskId: key, address, port: port || route.port, protocol: route.protocol }),
      weight,
    ]),
  );
}

/** All nodes must compute the same configuration, in whatever order they have received the records. */
const sortByKey = <Record extends { key: string }>(records: ReadonlyMap<string, Record>): Record[] =>
  [...records.values()].sort((a, b) => (a.key < b.key ? -1 : 1));

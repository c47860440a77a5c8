/**
 * Computes HAProxy's desired backends, servers, rules and route maps from the managers' records. Pure.
 *
 * In the records, `targets` are the serving tasks, `avoided` the tasks that this node cannot reach, and `gaps` says
 * since when a service has been waiting for a task. During a gap, its backends hold requests until a deadline.
 */
import type { Millis } from '../../lib/clock.js';
import { groupBy } from '../../lib/group-by.js';
import { limits } from '../../lib/limits.js';
import { maintenancePage } from '../../model/route/maintenance.js';
import { leadsToTasks } from '../../model/route/ports.js';
import { isGuarded } from '../../model/route/rules.js';
import type { RoutedService } from '../../proto/gen/swarm/v1/RoutedService.js';
import type { RouteTarget } from '../../proto/gen/swarm/v1/RouteTarget.js';
import type { Route } from '../../proto/types.js';
import type { ProxyRecords } from './records.js';
import { rulesOf } from './rules.js';
import {
  answer,
  backendName,
  CHALLENGE_PATH,
  logged,
  serverName,
  type Plan,
  type Rules,
  type Servers,
} from './setup.js';
import { weigh } from './weights.js';

type Records = Pick<ProxyRecords, 'proxy' | 'services' | 'targets' | 'avoided' | 'gaps'>;

/** `certifiedHosts` are the hosts for which the proxy has a certificate. */
export function plan(
  { proxy, services, targets, avoided, gaps }: Records,
  certified: Pick<ReadonlySet<string>, 'has'>,
): Plan {
  const backends = new Map<string, Servers>();
  const rules = new Map<string, Rules>();
  const holds = new Map<string, Millis>();
  const [http, https] = [new Map<string, string>(), new Map<string, string>()];
  const targetsOf = groupBy(byKey(targets), (target) => target.service_id);
  const challenge = proxy?.acme_thumbprint ? answer('challenge', proxy.acme_thumbprint) : answer('unknown');

  const backendFor = (service: RoutedService, route: Route): string => {
    const { key, sticky } = service;
    const { port, protocol, idle_timeout: timeout } = route;
    const own = rulesByRoute(service).get(route);
    if (own) rules.set(own.name, own);
    const name = backendName({
      serviceId: key,
      port,
      protocol,
      isSticky: sticky,
      timeout: timeout / 1e6,
      rules: own?.name ?? '',
    });
    if (!backends.has(name))
      backends.set(name, serversOf(preferred(targetsOf.get(key) ?? [], service, avoided), service, route));
    const since = gaps.get(key);
    if (since !== undefined && !route.hold_off) holds.set(name, since + limits.route_hold_ms);
    return name;
  };

  // The routes of a host disagree while users change its `tls`, one service after the other.
  const all = [...services.values()].flatMap(({ routes }) => routes);
  const secured = new Set(all.flatMap(({ host, tls }) => (tls === 'none' ? [] : host)));
  const pages = new Map(proxy?.maintenance.map(({ host, page }) => [host, maintenanceAnswer(page)]));

  for (const service of byKey(services)) {
    for (const route of service.routes) {
      const { host } = route;
      const isPlain = !secured.has(host);
      // The backend stays during maintenance, so that neither the start nor the end of maintenance needs a reload.
      const usual = leadsToTasks(route) ? backendFor(service, route) : answer('redirect', route.redirect);
      const page = pages.get(host);
      const [path, destination] = page === undefined ? [route.path, usual] : ['', page];
      const overHttp = isPlain ? destination : answer(certified.has(host) ? 'to_https' : 'uncertified');
      // Other paths of the host must not reach a wildcard's service.
      const root = `${host}/`;
      if (!http.has(root)) http.set(root, isPlain ? answer('unknown') : overHttp);
      if (!https.has(root)) https.set(root, answer('unknown'));
      const marked = (to: string): string => (route.log_requests ? logged(to, service.key) : to);
      http.set(`${host}${path}/`, marked(overHttp));
      if (isPlain) continue;
      https.set(`${host}${path}/`, marked(destination));
      http.set(`${host}${CHALLENGE_PATH}`, challenge);
    }
  }
  return { backends, routes: { http, https }, rules, holds };
}

const maintenanceAnswer = (page: string): string =>
  answer('maintenance', Buffer.from(page || maintenancePage()).toString('base64'));

/** Rules are cached, since tasks change far more often than the records of their services. */
const knownRules = new WeakMap<RoutedService, ReadonlyMap<Route, Rules | undefined>>();

function rulesByRoute(service: RoutedService): ReadonlyMap<Route, Rules | undefined> {
  const known = knownRules.get(service);
  if (known) return known;
  const guarded = groupBy(service.routes.filter(isGuarded), ({ host }) => host);
  const rules = new Map(
    service.routes.map((route) => [route, rulesOf(route, guarded.get(route.host) ?? [], service.user_lists)]),
  );
  knownRules.set(service, rules);
  return rules;
}

/** Omits the unreachable tasks, provided that another task can take the requests. */
function preferred(targets: RouteTarget[], service: RoutedService, avoided: ReadonlySet<string>): RouteTarget[] {
  const reachable = targets.filter(({ key }) => !avoided.has(key));
  return reachable.some(({ canary }) => !canary || service.canary_percent !== 0) ? reachable : targets;
}

function serversOf(targets: readonly RouteTarget[], service: RoutedService, route: Route): Servers {
  return new Map(
    weigh(targets, service).map(([{ key, address, port }, weight]) => [
      serverName({ taskId: key, address, port: port || route.port, protocol: route.protocol }),
      weight,
    ]),
  );
}

/** All nodes must compute the same configuration, in whatever order they have received the records. */
const byKey = <Record extends { key: string }>(records: ReadonlyMap<string, Record>): Record[] =>
  [...records.values()].sort((a, b) => (a.key < b.key ? -1 : 1));

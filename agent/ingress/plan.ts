/** From records to the setup that serves them. Pure. */
import { groupBy } from '../../lib/group-by.js';
import { leadsToTasks } from '../../model/route/ports.js';
import type { RoutedService } from '../../proto/gen/swarm/v1/RoutedService.js';
import type { RouteTarget } from '../../proto/gen/swarm/v1/RouteTarget.js';
import type { Route } from '../../proto/types.js';
import type { ProxyRecords } from './records.js';
import { answer, backendName, logged, serverName, type Servers, type Setup } from './setup.js';
import { weigh } from './weights.js';

/** RFC 8555, section 8.3. */
export const CHALLENGE_PATH = '/.well-known/acme-challenge/';

type Records = Pick<ProxyRecords, 'proxy' | 'services' | 'targets'>;

/** `certified`: the hosts for which the proxy has a certificate. */
export function plan({ proxy, services, targets }: Records, certified: Pick<ReadonlySet<string>, 'has'>): Setup {
  const backends = new Map<string, Servers>();
  const [http, https] = [new Map<string, string>(), new Map<string, string>()];
  const targetsOf = groupBy(byKey(targets), (target) => target.service_id);
  const challenge = proxy?.acme_thumbprint ? answer('challenge', proxy.acme_thumbprint) : answer('unknown');

  const backendFor = (service: RoutedService, route: Route): string => {
    const { key, sticky } = service;
    const { port, protocol, idle_timeout: timeout } = route;
    const name = backendName({ serviceId: key, port, protocol, isSticky: sticky, timeout: timeout / 1e6 });
    if (!backends.has(name)) backends.set(name, serversOf(targetsOf.get(key) ?? [], service, route));
    return name;
  };

  // The routes of a host disagree while users change its `tls`, one service after the other.
  const all = [...services.values()].flatMap(({ routes }) => routes);
  const secured = new Set(all.flatMap(({ host, tls }) => (tls === 'none' ? [] : host)));

  for (const service of byKey(services)) {
    for (const route of service.routes) {
      const { host, path } = route;
      const isPlain = !secured.has(host);
      const destination = leadsToTasks(route) ? backendFor(service, route) : answer('redirect', route.redirect);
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
  return { backends, routes: { http, https } };
}

function serversOf(targets: readonly RouteTarget[], service: RoutedService, route: Route): Servers {
  return new Map(
    weigh(targets, service).map(([{ key, address, port }, weight]) => [
      serverName({ taskId: key, address, port: port || route.port, protocol: route.protocol }),
      weight,
    ]),
  );
}

/** All nodes must come to the same setup, in whatever order they have got the records. */
const byKey = <Record extends { key: string }>(records: ReadonlyMap<string, Record>): Record[] =>
  [...records.values()].sort((a, b) => (a.key < b.key ? -1 : 1));

/**
 * Orders the changes of a deploy so that a service releases a published port or an HTTP route (a host name and path)
 * before another service takes it over. Any route also counts as a use of the ports 80 and 443, on which the reverse
 * proxy listens.
 */
import { swarmError } from '../../lib/errors.js';
import type { PortConfig, Route, Service, ServiceSpec } from '../../proto/types.js';
import { getRouteKey } from '../route/hosts.js';
import { isProxyPort } from '../route/ports.js';
import { dependsOn } from './dependency-order.js';

export interface ServiceSpecChange {
  current: Service | null;
  spec: ServiceSpec;
}

/**
 * Sorts each service after the services whose ports it takes over, and otherwise keeps the order. If a releasing
 * service moves to an earlier position, the services that it depends on move with it. That is because its update waits
 * for them, and the service that gets the port may in turn wait for that update. Throws PORTS_SWAPPED or ROUTES_SWAPPED
 * if services exchange ports or routes in a cycle.
 */
export function sortPortReleasersFirst<T extends ServiceSpecChange>(changes: readonly T[]): T[] {
  const releasers = changes.filter(releasesPortOrRoute);
  if (releasers.length === 0) return [...changes];
  const findReleasers = (change: T): T[] =>
    releasers.filter((releaser) => releaser !== change && takesOverFrom(change, releaser));
  const indexByName = new Map(changes.map(({ spec }, index) => [spec.name, index]));
  const listEarlierDependencies = ({ spec }: T): T[] => {
    const ownIndex = indexByName.get(spec.name) ?? 0;
    const earlier = spec.depends_on
      .map(({ service }) => indexByName.get(service) ?? ownIndex)
      .filter((index) => index < ownIndex);
    return earlier.sort((a, b) => a - b).flatMap((index) => changes[index] ?? []);
  };
  /**
   * Whether `change` takes over a port, directly or indirectly, from one of the services in `visiting`, or is one of
   * them.
   */
  const comesAfter = (change: T, visiting: readonly T[], seen = new Set<T>()): boolean => {
    if (visiting.includes(change)) return true;
    if (seen.has(change)) return false;
    seen.add(change);
    return findReleasers(change).some((releaser) => comesAfter(releaser, visiting, seen));
  };
  const ordered = new Set<T>();
  const visit = (change: T, ancestors: readonly T[]): void => {
    if (ordered.has(change)) return;
    if (ancestors.includes(change)) {
      const cycle = ancestors.slice(ancestors.indexOf(change));
      const names = cycle.map(({ spec }) => spec.name).join(', ');
      throw swarmError(
        cycle.some((member) => listReleasedPorts(member).length > 0) ? 'PORTS_SWAPPED' : 'ROUTES_SWAPPED',
        {
          names,
        },
      );
    }
    const visiting = [...ancestors, change];
    for (const releaser of findReleasers(change)) visit(releaser, visiting);
    for (const dependency of listEarlierDependencies(change))
      if (!ordered.has(dependency) && !comesAfter(dependency, visiting)) visit(dependency, visiting);
    ordered.add(change);
  };
  for (const change of changes) visit(change, []);
  return [...ordered];
}

/**
 * Returns, by service name, the services whose updates must finish before that service is changed. While an update may
 * still roll back, its service keeps the ports that it releases. So the service that takes over such a port waits for
 * the update, unless the update itself depends on that service.
 */
export function computePortWaits(ordered: readonly ServiceSpecChange[]): Map<string, string[]> {
  const specs = new Map(ordered.map(({ spec }) => [spec.name, spec]));
  const mayRollBack = ({ spec }: ServiceSpecChange): boolean => spec.update_config?.failure_action === 'rollback';
  const releasers = ordered.filter((change) => mayRollBack(change) && releasesPortOrRoute(change));
  const findReleasers = (change: ServiceSpecChange, position: number): string[] =>
    releasers
      .filter(
        (releaser) =>
          ordered.indexOf(releaser) < position &&
          takesOverFrom(change, releaser) &&
          !dependsOn(releaser.spec, change.spec.name, specs),
      )
      .map(({ spec }) => spec.name);
  return new Map(ordered.map((change, position) => [change.spec.name, findReleasers(change, position)]));
}

const releasesPortOrRoute = (change: ServiceSpecChange): boolean =>
  listReleasedPorts(change).length > 0 || listReleasedRoutes(change).size > 0;

/** Whether the first service needs a port or a route that `releaser` releases. */
function takesOverFrom({ spec }: ServiceSpecChange, releaser: ServiceSpecChange): boolean {
  const [ports, routes] = [listReleasedPorts(releaser), listReleasedRoutes(releaser)];
  const freed = groupByPortNumber(ports);
  const takesPort = (port: PortConfig): boolean =>
    (freed.get(port.published_port) ?? []).some((other) => portsConflict(port, other)) ||
    (routes.size > 0 && isProxyPort(port));
  const takesRoute = (route: Route): boolean => routes.has(getRouteKey(route)) || ports.some(isProxyPort);
  return listPublishedPorts(spec).some(takesPort) || spec.routes.some(takesRoute);
}

function listReleasedRoutes({ current, spec }: ServiceSpecChange): Set<string> {
  const keys = new Set(current?.spec.routes.map(getRouteKey));
  for (const route of spec.routes) keys.delete(getRouteKey(route));
  return keys;
}

const listPublishedPorts = ({ endpoint_spec }: ServiceSpec): PortConfig[] =>
  (endpoint_spec?.ports ?? []).filter((port) => port.published_port > 0);

function listReleasedPorts({ current, spec }: ServiceSpecChange): PortConfig[] {
  const before = current ? listPublishedPorts(current.spec) : [];
  const kept = groupByPortNumber(listPublishedPorts(spec));
  return before.filter((port) => !kept.get(port.published_port)?.some((other) => portsOverlap(port, other)));
}

/** An index is needed, since a port range may have thousands of ports. */
function groupByPortNumber(ports: readonly PortConfig[]): Map<number, PortConfig[]> {
  return Map.groupBy(ports, ({ published_port }) => published_port);
}

/** Whether `a` and `b` are the same port on a common host address. */
function portsOverlap(a: PortConfig, b: PortConfig): boolean {
  if (a.protocol !== b.protocol || a.published_port !== b.published_port) return false;
  return a.host_ip === '' || b.host_ip === '' || a.host_ip === b.host_ip;
}

/** Whether two services cannot both publish these ports. In host mode they can, on different nodes. */
const portsConflict = (a: PortConfig, b: PortConfig): boolean =>
  portsOverlap(a, b) && (a.publish_mode !== 'host' || b.publish_mode !== 'host');

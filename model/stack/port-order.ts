/**
 * Orders the changes of a deploy so that a service releases a published port or a route before another service takes it
 * over. Any route also counts as a use of the proxy's ports.
 */
import { swarmError } from '../../lib/errors.js';
import type { PortConfig, Route, Service, ServiceSpec } from '../../proto/types.js';
import { routeKey } from '../route/hosts.js';
import { isProxyPort } from '../route/ports.js';
import { dependsOn } from './dependency-order.js';

export interface Changed {
  current: Service | null;
  spec: ServiceSpec;
}

/**
 * Sorts each service after the services whose ports it takes over, and otherwise keeps the order. A service that moves
 * forward takes its dependencies with it: its update waits for them, and the service that gets the port may wait for
 * that update. Throws PORTS_SWAPPED, ROUTES_SWAPPED.
 */
export function portsFreedFirst<T extends Changed>(all: readonly T[]): T[] {
  const givers = all.filter(givesUp);
  if (givers.length === 0) return [...all];
  const giversTo = (one: T): T[] => givers.filter((giver) => giver !== one && takesFrom(one, giver));
  const places = new Map(all.map(({ spec }, place) => [spec.name, place]));
  const neededBefore = ({ spec }: T): T[] => {
    const own = places.get(spec.name) ?? 0;
    const earlier = spec.depends_on.map(({ service }) => places.get(service) ?? own).filter((place) => place < own);
    return earlier.sort((a, b) => a - b).flatMap((place) => all[place] ?? []);
  };
  /** Whether `change` must follow a service in `path` because of a port. */
  const comesAfter = (one: T, path: readonly T[], seen = new Set<T>()): boolean => {
    if (path.includes(one)) return true;
    if (seen.has(one)) return false;
    seen.add(one);
    return giversTo(one).some((giver) => comesAfter(giver, path, seen));
  };
  const ordered = new Set<T>();
  const visit = (one: T, before: readonly T[]): void => {
    if (ordered.has(one)) return;
    if (before.includes(one)) {
      const circle = before.slice(before.indexOf(one));
      const names = circle.map(({ spec }) => spec.name).join(', ');
      throw swarmError(circle.some((each) => portsGivenUp(each).length > 0) ? 'PORTS_SWAPPED' : 'ROUTES_SWAPPED', {
        names,
      });
    }
    const path = [...before, one];
    for (const giver of giversTo(one)) visit(giver, path);
    for (const needed of neededBefore(one)) if (!ordered.has(needed) && !comesAfter(needed, path)) visit(needed, path);
    ordered.add(one);
  };
  for (const one of all) visit(one, []);
  return [...ordered];
}

/**
 * Returns, by service name, the services whose updates must finish before that service is changed. While an update may
 * still roll back, its service keeps the ports that it releases. So the service that takes over such a port waits for
 * the update, unless the update itself depends on that service.
 */
export function portGivers(ordered: readonly Changed[]): Map<string, string[]> {
  const specs = new Map(ordered.map(({ spec }) => [spec.name, spec]));
  const mayComeBack = ({ spec }: Changed): boolean => spec.update_config?.failure_action === 'rollback';
  const givers = ordered.filter((one) => mayComeBack(one) && givesUp(one));
  const giversTo = (one: Changed, at: number): string[] =>
    givers
      .filter(
        (giver) => ordered.indexOf(giver) < at && takesFrom(one, giver) && !dependsOn(giver.spec, one.spec.name, specs),
      )
      .map(({ spec }) => spec.name);
  return new Map(ordered.map((one, at) => [one.spec.name, giversTo(one, at)]));
}

const givesUp = (one: Changed): boolean => portsGivenUp(one).length > 0 || routesGivenUp(one).size > 0;

/** Whether the first service needs a port or a route that `releaser` releases. */
function takesFrom({ spec }: Changed, giver: Changed): boolean {
  const [ports, routes] = [portsGivenUp(giver), routesGivenUp(giver)];
  const freed = byNumber(ports);
  const takesPort = (port: PortConfig): boolean =>
    (freed.get(port.published_port) ?? []).some((other) => exclude(port, other)) ||
    (routes.size > 0 && isProxyPort(port));
  const takesRoute = (route: Route): boolean => routes.has(routeKey(route)) || ports.some(isProxyPort);
  return portsOf(spec).some(takesPort) || spec.routes.some(takesRoute);
}

function routesGivenUp({ current, spec }: Changed): Set<string> {
  const keys = new Set(current?.spec.routes.map(routeKey));
  for (const route of spec.routes) keys.delete(routeKey(route));
  return keys;
}

const portsOf = ({ endpoint_spec }: ServiceSpec): PortConfig[] =>
  (endpoint_spec?.ports ?? []).filter((port) => port.published_port > 0);

function portsGivenUp({ current, spec }: Changed): PortConfig[] {
  const before = current ? portsOf(current.spec) : [];
  const kept = byNumber(portsOf(spec));
  return before.filter((port) => !kept.get(port.published_port)?.some((other) => overlap(port, other)));
}

/** An index is needed, since a port range may have thousands of ports. */
function byNumber(ports: readonly PortConfig[]): Map<number, PortConfig[]> {
  const found = new Map<number, PortConfig[]>();
  for (const port of ports) found.set(port.published_port, [...(found.get(port.published_port) ?? []), port]);
  return found;
}

/** Whether `a` and `b` are the same port on a common host address. */
function overlap(a: PortConfig, b: PortConfig): boolean {
  if (a.protocol !== b.protocol || a.published_port !== b.published_port) return false;
  return a.host_ip === '' || b.host_ip === '' || a.host_ip === b.host_ip;
}

/** Whether two services cannot both publish these ports. In host mode they can, on different nodes. */
const exclude = (a: PortConfig, b: PortConfig): boolean =>
  overlap(a, b) && (a.publish_mode !== 'host' || b.publish_mode !== 'host');

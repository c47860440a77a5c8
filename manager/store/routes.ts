/**
 * Which services have which routes. Checked when the log is applied, like ports: two services that are written at the
 * same time must not both get one host and path, nor may one get a route while the other publishes a port that the
 * proxies need.
 */
import { swarmError, type SwarmError } from '../../lib/errors.js';
import { groupBy } from '../../lib/group-by.js';
import { coversStack } from '../../lib/stack-patterns.js';
import { STACK_LABEL } from '../../model/labels.js';
import type { RevisionTable } from '../../model/revision/stack-history.js';
import { routeKey } from '../../model/route/hosts.js';
import { PROXY_PORTS } from '../../model/route/ports.js';
import { listForeignReservations, refuseReserved } from '../../model/route/reservations.js';
import type { Route, Service, ServiceSpec } from '../../proto/types.js';
import { claimKeys, restorableSpec } from './ports.js';

type Claimant = Pick<Service, 'id' | 'spec'> &
  Partial<Pick<Service, 'update_status' | 'previous_spec' | 'former_routes'>>;

/** The services of the cluster. */
export interface RouteLookup {
  /** May also return services without this host. */
  byRouteHost(host: string): Iterable<Service>;
  /** Returns the services that claim a port with this key. */
  byPort(key: string): Iterable<Service>;
  values(): Iterable<Service>;
}

/**
 * Returns the routes that `rival` may not get. They include those that a rollback may soon restore. Former routes may
 * only move within their stack.
 */
function claimsOf(service: Claimant, rival: ServiceSpec): Route[] {
  const isForeign = service.spec.labels[STACK_LABEL] !== rival.labels[STACK_LABEL];
  return [service.spec, restorableSpec(service), isForeign ? service.former_routes : null].flatMap(
    (one) => one?.routes ?? [],
  );
}

const inWords = (key: string): string => key.split('/').reverse().join('/');

/**
 * Returns ROUTE_IN_USE, ROUTE_PORT_IN_USE or PORT_USED_BY_ROUTES. Only what `stored` does not have yet is looked up, so
 * most writes cost nothing.
 */
export function routeConflict(
  service: Claimant,
  stored: Service | undefined,
  lookup: RouteLookup,
): SwarmError | undefined {
  const { id, spec } = service;
  const had = new Set(stored?.spec.routes.map(routeKey));
  const gained = spec.routes.filter((route) => !had.has(routeKey(route)));
  for (const [host, routes] of groupBy(gained, (route) => route.host)) {
    const paths = new Set(routes.map(({ path }) => path));
    for (const other of lookup.byRouteHost(host)) {
      const taken =
        other.id !== id && claimsOf(other, spec).find((route) => route.host === host && paths.has(route.path));
      if (taken) return swarmError('ROUTE_IN_USE', { route: routeKey(taken), name: other.spec.name });
    }
  }
  for (const key of gained.length > 0 ? PROXY_PORTS : [])
    for (const other of lookup.byPort(key))
      if (other.id !== id) return swarmError('ROUTE_PORT_IN_USE', { port: inWords(key), name: other.spec.name });
  return portRefusal(service, stored, lookup);
}

/**
 * Returns ROUTE_RESERVED if a confined service (one deployed by the role `deploy`) gains a route that would block
 * undoing the removal of another stack.
 */
export function findReservedRoute(
  { spec, confinement }: Service,
  stored: Service | undefined,
  revisions: RevisionTable,
): SwarmError | undefined {
  if (!confinement?.stacks.length || spec.routes.length === 0) return undefined;
  const allowed = new Set([...confinement.routes, ...(stored?.spec.routes.map(routeKey) ?? [])]);
  const gained = new Set(spec.routes.map(routeKey).filter((key) => !allowed.has(key)));
  if (gained.size === 0) return undefined;
  const reserved = listForeignReservations(revisions, (stack) => coversStack(confinement.stacks, stack)).find(
    ({ route }) => gained.has(routeKey(route)),
  );
  return reserved && refuseReserved(reserved, reserved.route.host);
}

function portRefusal({ id, spec }: Claimant, stored: Service | undefined, lookup: RouteLookup): SwarmError | undefined {
  const key = claimKeys({ id, spec }).find((one) => PROXY_PORTS.includes(one));
  if (key === undefined) return undefined;
  const refusal = (route: Route | undefined, name: string): SwarmError | undefined =>
    route && swarmError('PORT_USED_BY_ROUTES', { port: inWords(key), route: routeKey(route), name });
  if (spec.routes.length > 0) return refusal(spec.routes[0], spec.name);
  if (stored && claimKeys({ id, spec: stored.spec }).includes(key)) return undefined;
  for (const other of lookup.values()) {
    const found = other.id === id ? undefined : refusal(claimsOf(other, spec)[0], other.spec.name);
    if (found) return found;
  }
  return undefined;
}

/**
 * Detects conflicts between the HTTP routes (host name and URL path) of services. Like ports, routes are checked when a
 * raft log entry is applied. So two services that are written at the same time cannot both get the same route, and one
 * cannot get a route while the other publishes a port that the reverse proxies need.
 */
import { swarmError, type SwarmError } from '../../lib/errors.js';
import { coversStack } from '../../lib/stack-patterns.js';
import { STACK_LABEL } from '../../model/labels.js';
import type { RevisionTable } from '../../model/revision/stack-history.js';
import { getRouteKey } from '../../model/route/hosts.js';
import { PROXY_PORTS } from '../../model/route/ports.js';
import { listForeignReservations, createRouteReservedError } from '../../model/route/reservations.js';
import type { Route, Service, ServiceSpec } from '../../proto/types.js';
import { listClaimedPortKeys, findAutoRollbackSpec } from './ports.js';

type ServiceWithRoutes = Pick<Service, 'id' | 'spec'> &
  Partial<Pick<Service, 'update_status' | 'previous_spec' | 'former_routes'>>;

/** The services of the cluster. */
export interface RouteLookup {
  /** May also return services without this host. */
  byRouteHost(host: string): Iterable<Service>;
  /** Returns the services that publish or reserve the port with this key, such as "tcp/443". */
  byPort(key: string): Iterable<Service>;
  values(): Iterable<Service>;
}

/**
 * Returns the routes of `service` that the service with `otherSpec` may not get. They include those that a rollback may
 * soon restore. `former_routes`, which the service has just given up, may only be taken by a service of the same stack.
 */
function listClaimedRoutes(service: ServiceWithRoutes, otherSpec: ServiceSpec): Route[] {
  const isForeign = service.spec.labels[STACK_LABEL] !== otherSpec.labels[STACK_LABEL];
  return [service.spec, findAutoRollbackSpec(service), isForeign ? service.former_routes : null].flatMap(
    (source) => source?.routes ?? [],
  );
}

const formatPortKey = (key: string): string => key.split('/').reverse().join('/');

/**
 * Returns ROUTE_IN_USE, ROUTE_PORT_IN_USE or PORT_USED_BY_ROUTES. `stored` is the service before this write. Only the
 * routes and ports that the write adds are looked up, so most writes cost nothing.
 */
export function findRouteConflict(
  service: ServiceWithRoutes,
  stored: Service | undefined,
  lookup: RouteLookup,
): SwarmError | undefined {
  const { id, spec } = service;
  const existingKeys = new Set(stored?.spec.routes.map(getRouteKey));
  const gained = spec.routes.filter((route) => !existingKeys.has(getRouteKey(route)));
  for (const [host, routes] of Map.groupBy(gained, (route) => route.host)) {
    const paths = new Set(routes.map(({ path }) => path));
    for (const other of lookup.byRouteHost(host)) {
      const taken =
        other.id !== id && listClaimedRoutes(other, spec).find((route) => route.host === host && paths.has(route.path));
      if (taken) return swarmError('ROUTE_IN_USE', { route: getRouteKey(taken), name: other.spec.name });
    }
  }
  for (const key of gained.length > 0 ? PROXY_PORTS : [])
    for (const other of lookup.byPort(key))
      if (other.id !== id) return swarmError('ROUTE_PORT_IN_USE', { port: formatPortKey(key), name: other.spec.name });
  return findProxyPortConflict(service, stored, lookup);
}

/**
 * Returns ROUTE_RESERVED if a service gains a reserved route, and was written by a user with the restricted role
 * `deploy`. The routes of a removed stack stay reserved, so that its removal can be undone. The service's `confinement`
 * has that user's stacks, and the reserved routes that the user may take anyway.
 */
export function findReservedRoute(
  { spec, confinement }: Service,
  stored: Service | undefined,
  revisions: RevisionTable,
): SwarmError | undefined {
  if (!confinement || spec.routes.length === 0) return undefined;
  const allowed = new Set([...confinement.routes, ...(stored?.spec.routes.map(getRouteKey) ?? [])]);
  const gained = new Set(spec.routes.map(getRouteKey).filter((key) => !allowed.has(key)));
  if (gained.size === 0) return undefined;
  const reserved = listForeignReservations(revisions, (stack) => coversStack(confinement.stacks, stack)).find(
    ({ route }) => gained.has(getRouteKey(route)),
  );
  const stack = spec.labels[STACK_LABEL] ?? confinement.stacks[0] ?? '';
  return reserved && createRouteReservedError(reserved, reserved.route.host, stack);
}

function findProxyPortConflict(
  { id, spec }: ServiceWithRoutes,
  stored: Service | undefined,
  lookup: RouteLookup,
): SwarmError | undefined {
  const key = listClaimedPortKeys({ id, spec }).find((portKey) => PROXY_PORTS.includes(portKey));
  if (key === undefined) return undefined;
  const toError = (route: Route | undefined, name: string): SwarmError | undefined =>
    route && swarmError('PORT_USED_BY_ROUTES', { port: formatPortKey(key), route: getRouteKey(route), name });
  if (spec.routes.length > 0) return toError(spec.routes[0], spec.name);
  if (stored && listClaimedPortKeys({ id, spec: stored.spec }).includes(key)) return undefined;
  for (const other of lookup.values()) {
    const conflict = other.id === id ? undefined : toError(listClaimedRoutes(other, spec)[0], other.spec.name);
    if (conflict) return conflict;
  }
  return undefined;
}

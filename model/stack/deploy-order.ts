import type { ServiceSpec } from '../../proto/types.js';
import { byDependencies, dependentsFirst } from './dependency-order.js';
import { portsFreedFirst, type Changed } from './port-order.js';

/**
 * Sorts each service after its dependencies. Services that are scaled to 0 come last, in the opposite order. A service
 * that releases a port or a route always comes before the service that takes it over. Throws PORTS_SWAPPED,
 * ROUTES_SWAPPED.
 */
export function inDeployOrder<T extends Changed>(all: readonly T[]): T[] {
  return portsFreedFirst([...byDependencies(all.filter(runs)), ...dependentsFirst(all.filter((one) => !runs(one)))]);
}

const runs = ({ spec }: { spec: ServiceSpec }): boolean => spec.mode.replicated?.replicas !== 0;

import type { ServiceSpec } from '../../proto/types.js';
import { sortByDependencies, sortDependentsFirst } from './dependency-order.js';
import { sortPortReleasersFirst, type ServiceSpecChange } from './port-order.js';

/**
 * Returns the order in which a deploy updates services. Sorts each service after its dependencies. Services that are
 * scaled to 0 come last, in the opposite order. A service that releases a published port or an HTTP route always comes
 * before the service that takes it over. Throws PORTS_SWAPPED or ROUTES_SWAPPED if services exchange them in a cycle.
 */
export function sortForDeploy<T extends ServiceSpecChange>(changes: readonly T[]): T[] {
  return sortPortReleasersFirst([
    ...sortByDependencies(changes.filter(isNotScaledToZero)),
    ...sortDependentsFirst(changes.filter((change) => !isNotScaledToZero(change))),
  ]);
}

const isNotScaledToZero = ({ spec }: { spec: ServiceSpec }): boolean => spec.mode.replicated?.replicas !== 0;

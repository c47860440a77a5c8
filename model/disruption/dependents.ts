/** Follows `depends_on` between services. A dependency with `required: false` is not followed. */
import type { Route, ServiceSpec } from '../../proto/types.js';
import { leadsToTasks } from '../route/ports.js';

interface ServiceLookup<T> {
  byName(name: string): T | undefined;
}

/** Returns the services that this one needs, directly or through others. The nearest come first. */
export function listRequiredServices<T extends { spec: ServiceSpec }>(
  spec: ServiceSpec,
  services: ServiceLookup<T>,
): T[] {
  const found = new Map<string, T>();
  const specs = [spec];
  for (const { depends_on } of specs)
    for (const { service: name, required } of depends_on) {
      const dependency = required && name !== spec.name && !found.has(name) ? services.byName(name) : undefined;
      if (!dependency) continue;
      found.set(name, dependency);
      specs.push(dependency.spec);
    }
  return [...found.values()];
}

/** Whether proxies hold the route's requests during a planned stop of a service that its own service needs. */
export const waitsForDependencies = (route: Route): boolean => leadsToTasks(route) && !route.hold_off;

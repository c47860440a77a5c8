/** Finds the services that a service needs. A dependency with `required: false` is not followed. */
import type { Route, ServiceSpec } from '../../proto/types.js';
import { STACK_LABEL } from '../labels.js';
import { leadsToTasks } from '../route/ports.js';
import { callsService } from './callers.js';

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

/** Whether `spec` requires `other`, or seems to call it. Names such as "db" count only within a stack or a network. */
export function usesService(
  spec: ServiceSpec,
  other: ServiceSpec,
  services: ServiceLookup<{ spec: ServiceSpec }>,
): boolean {
  if (listRequiredServices(spec, services).some((required) => required.spec.name === other.name)) return true;
  const sharesNetwork = spec.task_template.networks.some(({ target }) =>
    other.task_template.networks.some((network) => network.target === target),
  );
  return (sharesNetwork || spec.labels[STACK_LABEL] === other.labels[STACK_LABEL]) && callsService(spec, other);
}

/** Whether proxies hold the route's requests during a planned stop of a service that its own service needs. */
export const waitsForDependencies = (route: Route): boolean => leadsToTasks(route) && !route.hold_off;

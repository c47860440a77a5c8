import { limits } from '../../../lib/limits.js';
import type { ServiceSpec } from '../../../proto/types.js';
import { checkCount, fieldError, isDottedName, checkKnownEnum, specError } from './errors.js';

/**
 * Checks `depends_on` without the store. A missing service is not an error: it may be created later, and tasks wait for
 * it.
 */
export function checkDependencies(spec: ServiceSpec): void {
  const dependencies = spec.depends_on;
  checkCount('services in depends_on', dependencies, limits.dependencies_max);
  const seen = new Set<string>();
  for (const { service, condition } of dependencies) {
    if (!isDottedName(service)) throw fieldError('depends_on', service, 'the name of a service');
    if (service === spec.name) throw specError(`service ${service} depends on itself`);
    if (seen.has(service)) throw specError(`service ${spec.name} depends on ${service} twice`);
    seen.add(service);
    checkKnownEnum('depends_on condition', condition);
  }
}

/**
 * Throws if `spec` would depend on itself through other services, since none of them could ever start. `findSpec`
 * returns the current or future specification of a service.
 */
export function checkDependencyCycle(spec: ServiceSpec, findSpec: (name: string) => ServiceSpec | undefined): void {
  const visited = new Set<string>();
  const walk = (path: readonly string[], { depends_on }: ServiceSpec): void => {
    for (const { service: name } of depends_on) {
      if (name === spec.name) {
        throw specError(`services have a dependency cycle: ${[...path, name].join(' -> ')}`);
      }
      const next = visited.has(name) ? undefined : findSpec(name);
      visited.add(name);
      if (next) walk([...path, name], next);
    }
  };
  walk([spec.name], spec);
}

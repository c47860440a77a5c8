import type { ServiceSpec } from '../../proto/types.js';

/**
 * Sorts services so that each follows those it depends on, and keeps their order otherwise. The loader has refused
 * cycles.
 */
export function byDependencies<T extends { spec: ServiceSpec }>(all: readonly T[]): T[] {
  const byName = new Map(all.map((one) => [one.spec.name, one]));
  const ordered = new Set<T>();
  const visiting = new Set<T>();
  const visit = (one: T): void => {
    if (visiting.has(one)) return;
    visiting.add(one);
    for (const { service } of one.spec.depends_on) {
      const dependency = byName.get(service);
      if (dependency) visit(dependency);
    }
    ordered.add(one);
  };
  all.forEach(visit);
  return [...ordered];
}

/**
 * Returns the order in which services stop: first those that no other depends on, then those that only these depended
 * on, and so on. Keeps their order otherwise.
 */
export function dependentsFirst<T extends { spec: ServiceSpec }>(all: readonly T[]): T[] {
  const ordered: T[] = [];
  for (let rest = all; rest.length > 0;) {
    const needed = new Set(rest.flatMap(({ spec }) => spec.depends_on.map(({ service }) => service)));
    const free = rest.filter(({ spec }) => !needed.has(spec.name));
    if (free.length === 0) return [...ordered, ...rest]; // a cycle: managers refuse them
    ordered.push(...free);
    rest = rest.filter((one) => !free.includes(one));
  }
  return ordered;
}

/** Whether a service depends on `name`, directly or through other services of `all` (by name). */
export function dependsOn(
  { depends_on }: ServiceSpec,
  name: string,
  all: ReadonlyMap<string, ServiceSpec>,
  seen = new Set<string>(),
): boolean {
  return depends_on.some(({ service }) => {
    if (service === name) return true;
    if (seen.has(service)) return false;
    seen.add(service);
    const next = all.get(service);
    return next !== undefined && dependsOn(next, name, all, seen);
  });
}

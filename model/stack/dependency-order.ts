import type { ServiceSpec } from '../../proto/types.js';

/**
 * Sorts services so that each comes after its dependencies, and otherwise keeps their order. The stack file loader has
 * already rejected cycles.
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

/** Groups services into tiers. Each service is in the first tier that comes after all of its dependencies. */
export function inTiers<T extends { spec: ServiceSpec }>(all: readonly T[]): T[][] {
  const depths = new Map<string, number>();
  for (const { spec } of byDependencies(all))
    depths.set(spec.name, Math.max(-1, ...spec.depends_on.map(({ service }) => depths.get(service) ?? -1)) + 1);
  const tiers: T[][] = [];
  for (const one of all) (tiers[depths.get(one.spec.name) ?? 0] ??= []).push(one);
  return tiers;
}

/** Returns the order in which services stop: each service before its dependencies. Otherwise keeps their order. */
export function dependentsFirst<T extends { spec: ServiceSpec }>(all: readonly T[]): T[] {
  const ordered: T[] = [];
  for (let rest = all; rest.length > 0;) {
    const needed = new Set(rest.flatMap(({ spec }) => spec.depends_on.map(({ service }) => service)));
    const free = rest.filter(({ spec }) => !needed.has(spec.name));
    if (free.length === 0) return [...ordered, ...rest]; // a cycle; managers reject cycles
    ordered.push(...free);
    rest = rest.filter((one) => !free.includes(one));
  }
  return ordered;
}

/** Whether a service depends on the service `name`, directly or transitively. */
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

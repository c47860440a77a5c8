import type { ServiceSpec } from '../../proto/types.js';

/**
 * Sorts services so that each comes after its dependencies, and otherwise keeps their order. The stack file loader has
 * already rejected cycles.
 */
export function sortByDependencies<T extends { spec: ServiceSpec }>(services: readonly T[]): T[] {
  const byName = new Map(services.map((entry) => [entry.spec.name, entry]));
  const ordered = new Set<T>();
  const visiting = new Set<T>();
  const visit = (entry: T): void => {
    if (visiting.has(entry)) return;
    visiting.add(entry);
    for (const { service } of entry.spec.depends_on) {
      const dependency = byName.get(service);
      if (dependency) visit(dependency);
    }
    ordered.add(entry);
  };
  services.forEach(visit);
  return [...ordered];
}

/** Groups services into tiers. Each service is in the first tier that comes after all of its dependencies. */
export function groupIntoTiers<T extends { spec: ServiceSpec }>(services: readonly T[]): T[][] {
  const depths = new Map<string, number>();
  for (const { spec } of sortByDependencies(services))
    depths.set(spec.name, Math.max(-1, ...spec.depends_on.map(({ service }) => depths.get(service) ?? -1)) + 1);
  const tiers: T[][] = [];
  for (const entry of services) (tiers[depths.get(entry.spec.name) ?? 0] ??= []).push(entry);
  return tiers;
}

/** Returns the order in which services stop: each service before its dependencies. Otherwise keeps their order. */
export function sortDependentsFirst<T extends { spec: ServiceSpec }>(services: readonly T[]): T[] {
  const ordered: T[] = [];
  for (let remaining = services; remaining.length > 0;) {
    const needed = new Set(remaining.flatMap(({ spec }) => spec.depends_on.map(({ service }) => service)));
    const stoppable = remaining.filter(({ spec }) => !needed.has(spec.name));
    if (stoppable.length === 0) return [...ordered, ...remaining]; // a cycle; managers reject cycles
    ordered.push(...stoppable);
    remaining = remaining.filter((entry) => !stoppable.includes(entry));
  }
  return ordered;
}

/** Whether a service depends on the service `name`, directly or transitively. */
export function dependsOn(
  { depends_on }: ServiceSpec,
  name: string,
  specsByName: ReadonlyMap<string, ServiceSpec>,
  seen = new Set<string>(),
): boolean {
  return depends_on.some(({ service }) => {
    if (service === name) return true;
    if (seen.has(service)) return false;
    seen.add(service);
    const next = specsByName.get(service);
    return next !== undefined && dependsOn(next, name, specsByName, seen);
  });
}

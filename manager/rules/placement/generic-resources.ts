/** The generic resources of one kind, such as "gpu", that a node offers. */
import type { GenericResource, NamedGenericResource, Resources } from '../../../proto/types.js';

interface ResourceKind {
  total: number;
  /** The names in the node's order, or undefined if the kind is only a count. */
  names: string[] | undefined;
}

/** Returns how many of each kind a task reserves, including named ones. */
export function countReservedByKind({ generic_resources }: Resources): Map<string, number> {
  const counts = new Map<string, number>();
  for (const { discrete_resource_spec: counted, named_resource_spec: named } of generic_resources) {
    const [kind = '', count = 0] = named ? [named.kind, 1] : [counted?.kind, counted?.value];
    if (count > 0) counts.set(kind, (counts.get(kind) ?? 0) + count);
  }
  return counts;
}

/** Returns the resources that a task reserves by name. */
export const listNamedReservations = ({ generic_resources }: Resources): NamedGenericResource[] =>
  generic_resources.flatMap(({ named_resource_spec: named }) => named ?? []);

/** Returns the resources of each kind. If a kind has named resources, its discrete counts are ignored. */
export function groupResourcesByKind(offered: readonly GenericResource[]): Map<string, ResourceKind> {
  const kinds = new Map<string, ResourceKind>();
  for (const { named_resource_spec: named, discrete_resource_spec: counted } of offered) {
    if (named) {
      const names = new Set([...(kinds.get(named.kind)?.names ?? []), named.value]);
      kinds.set(named.kind, { total: names.size, names: [...names] });
    } else if (counted && !kinds.get(counted.kind)?.names) {
      const total = (kinds.get(counted.kind)?.total ?? 0) + counted.value;
      kinds.set(counted.kind, { total, names: undefined });
    }
  }
  return kinds;
}

/**
 * The generic resources of one node, and how many of them its tasks hold. The tasks' shares are kept even if the node
 * no longer reports a resource, since it may return before the tasks have terminated.
 */
export class GenericResourceLedger {
  #kinds = new Map<string, ResourceKind>();
  /** Resources taken by count, and resources taken by name with the number of tasks that hold each name. */
  readonly #takenByCount = new Map<string, number>();
  readonly #takenByName = new Map<string, Map<string, number>>();

  setOffered(offered: readonly GenericResource[]): void {
    this.#kinds = groupResourcesByKind(offered);
  }
  /** Returns how many of the kind a task can still get. */
  countFree(kind: string): number {
    const offered = this.#kinds.get(kind);
    if (!offered) return 0;
    const counted = this.#takenByCount.get(kind) ?? 0;
    const named = this.#takenByName.get(kind);
    if (!offered.names) return offered.total - counted - (named?.size ?? 0);
    // Tasks that were placed when the kind was only a count may use any of the names.
    return offered.names.filter((name) => !named?.has(name)).length - counted;
  }
  /** Whether a task can get the resource with this name. */
  isFree({ kind, value }: NamedGenericResource): boolean {
    return (this.#kinds.get(kind)?.names?.includes(value) ?? false) && !this.#takenByName.get(kind)?.has(value);
  }
  /**
   * Chooses the resources for a task that fits on the node: first those that the task names, then the first free ones
   * in the node's order.
   */
  choose(reservations: Resources): GenericResource[] {
    const named = listNamedReservations(reservations);
    return [...countReservedByKind(reservations)].flatMap(([kind, count]): GenericResource[] => {
      const names = this.#kinds.get(kind)?.names;
      if (!names) return [{ discrete_resource_spec: { kind, value: count } }];
      const requested = named.filter((one) => one.kind === kind).map(({ value }) => value);
      const others = names.filter((name) => !this.#takenByName.get(kind)?.has(name) && !requested.includes(name));
      return [...requested, ...others].slice(0, count).map((value) => ({ named_resource_spec: { kind, value } }));
    });
  }
  adjustUsage(assigned: readonly GenericResource[], sign: 1 | -1): void {
    for (const { named_resource_spec: named, discrete_resource_spec: counted } of assigned) {
      if (counted) adjustCount(this.#takenByCount, counted.kind, sign * counted.value);
      if (!named) continue;
      const names = this.#takenByName.getOrInsertComputed(named.kind, () => new Map());
      adjustCount(names, named.value, sign);
    }
  }
}

function adjustCount(counts: Map<string, number>, key: string, delta: number): void {
  const sum = (counts.get(key) ?? 0) + delta;
  if (sum === 0) counts.delete(key);
  else counts.set(key, sum);
}

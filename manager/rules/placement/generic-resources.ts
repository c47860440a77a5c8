/** The resources of one kind that a node offers. */
import type { GenericResource, NamedGenericResource, Resources } from '../../../proto/types.js';

interface Kind {
  total: number;
  /** The names in the node's order, or undefined if the kind is only a count. */
  names: string[] | undefined;
}

/** Returns how many of each kind a task reserves, including named ones. */
export function asksOf({ generic_resources }: Resources): Map<string, number> {
  const asks = new Map<string, number>();
  for (const { discrete_resource_spec: counted, named_resource_spec: named } of generic_resources) {
    const [kind = '', count = 0] = named ? [named.kind, 1] : [counted?.kind, counted?.value];
    if (count > 0) asks.set(kind, (asks.get(kind) ?? 0) + count);
  }
  return asks;
}

/** Returns the resources that a task reserves by name. */
export const namesOf = ({ generic_resources }: Resources): NamedGenericResource[] =>
  generic_resources.flatMap(({ named_resource_spec: named }) => named ?? []);

/** Returns the resources of each kind. If a kind has named resources, its discrete counts are ignored. */
export function kindsOf(offered: readonly GenericResource[]): Map<string, Kind> {
  const kinds = new Map<string, Kind>();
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
export class GenericLedger {
  #kinds = new Map<string, Kind>();
  /** Resources taken by count, and resources taken by name with the number of tasks that hold each name. */
  readonly #counted = new Map<string, number>();
  readonly #named = new Map<string, Map<string, number>>();

  offer(offered: readonly GenericResource[]): void {
    this.#kinds = kindsOf(offered);
  }
  /** Returns how many of the kind a task can still get. */
  free(kind: string): number {
    const offered = this.#kinds.get(kind);
    if (!offered) return 0;
    const counted = this.#counted.get(kind) ?? 0;
    const named = this.#named.get(kind);
    if (!offered.names) return offered.total - counted - (named?.size ?? 0);
    // Tasks that were placed when the kind was only a count may use any of the names.
    return offered.names.filter((name) => !named?.has(name)).length - counted;
  }
  /** Whether a task can get the resource with this name. */
  isFree({ kind, value }: NamedGenericResource): boolean {
    return (this.#kinds.get(kind)?.names?.includes(value) ?? false) && !this.#named.get(kind)?.has(value);
  }
  /** Returns the resources for a task that fits: those that it names, then the first free ones in the node's order. */
  choose(reservations: Resources): GenericResource[] {
    const named = namesOf(reservations);
    return [...asksOf(reservations)].flatMap(([kind, count]): GenericResource[] => {
      const names = this.#kinds.get(kind)?.names;
      if (!names) return [{ discrete_resource_spec: { kind, value: count } }];
      const asked = named.filter((one) => one.kind === kind).map(({ value }) => value);
      const others = names.filter((name) => !this.#named.get(kind)?.has(name) && !asked.includes(name));
      return [...asked, ...others].slice(0, count).map((value) => ({ named_resource_spec: { kind, value } }));
    });
  }
  count(assigned: readonly GenericResource[], sign: 1 | -1): void {
    for (const { named_resource_spec: named, discrete_resource_spec: counted } of assigned) {
      if (counted) add(this.#counted, counted.kind, sign * counted.value);
      if (!named) continue;
      const names = this.#named.get(named.kind) ?? new Map<string, number>();
      this.#named.set(named.kind, names);
      add(names, named.value, sign);
    }
  }
}

function add(counts: Map<string, number>, key: string, by: number): void {
  const sum = (counts.get(key) ?? 0) + by;
  if (sum === 0) counts.delete(key);
  else counts.set(key, sum);
}

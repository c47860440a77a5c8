/**
 * The objects for which the allocator lacks a resource, indexed by what they wait for. So a resource that becomes free
 * wakes only the objects that can use it.
 */
import type { Network } from '../../../proto/types.js';

/** The id of a network for its addresses, that of a service for its endpoint, or one of the constants. */
export type Awaited = string;
/** Addresses in the ingress network, or in an extension. A missing ingress network is reported under this name. */
export const MESH: Awaited = 'ingress';
export const PORTS: Awaited = 'a port';
export const SUBNETS: Awaited = 'a subnet or an identifier';
/** For an object whose write was refused: another service may be in conflict with it. */
export const A_CHANGE: Awaited = 'a change of a service or network';

export const addressesIn = ({ id, spec }: Network): Awaited => (spec.ingress ? MESH : id);

export interface Shortage {
  of: Awaited;
  message: string;
}

/** The waiting objects of one kind. */
export class Waiting {
  readonly #ids = new Map<Awaited, Set<string>>();
  readonly #awaited = new Map<string, readonly Awaited[]>();

  /** Replaces what the object waits for. */
  set(id: string, awaited: readonly Awaited[]): void {
    for (const what of this.#awaited.get(id) ?? []) {
      const ids = this.#ids.get(what);
      ids?.delete(id);
      if (ids?.size === 0) this.#ids.delete(what);
    }
    if (awaited.length > 0) this.#awaited.set(id, awaited);
    else this.#awaited.delete(id);
    for (const what of awaited) this.#ids.set(what, (this.#ids.get(what) ?? new Set<string>()).add(id));
  }
  /** Removes and returns the ids that have waited longest for this resource. */
  wake(what: Awaited, most: number): string[] {
    const woken = firstOf(this.#ids.get(what) ?? [], most);
    for (const id of woken) this.set(id, []);
    return woken;
  }
}

export function firstOf(ids: Iterable<string>, most: number): string[] {
  const first: string[] = [];
  for (const id of ids) {
    if (first.length >= most) break;
    first.push(id);
  }
  return first;
}

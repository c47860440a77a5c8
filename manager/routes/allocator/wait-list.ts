/**
 * The objects for which the allocator lacks a resource (an IP address, a port or a subnet), indexed by what they wait
 * for. So a resource that becomes free wakes only the objects that can use it.
 */
import type { Network } from '../../../proto/types.js';

/**
 * What an object waits for: a network's id (for an address in that network), a service's id (for the allocation of that
 * service's endpoint), or one of the constants below.
 */
export type AwaitedResource = string;
/**
 * Addresses in the ingress network, or in an extension network, which adds addresses to it. A missing ingress network
 * is reported under this name.
 */
export const INGRESS_ADDRESSES: AwaitedResource = 'ingress';
export const FREE_PORT: AwaitedResource = 'a port';
export const FREE_SUBNET: AwaitedResource = 'a subnet or an identifier';
/**
 * What an object waits for if the store has refused its allocation. Another service may be in conflict with it, so any
 * change may help.
 */
export const ANY_CHANGE: AwaitedResource = 'a change of a service or network';

export const getAddressResource = ({ id, spec }: Network): AwaitedResource => (spec.ingress ? INGRESS_ADDRESSES : id);

export interface AllocationShortage {
  resource: AwaitedResource;
  message: string;
}

/** The waiting objects of one kind. */
export class WaitList {
  readonly #idsByResource = new Map<AwaitedResource, Set<string>>();
  readonly #resourcesById = new Map<string, readonly AwaitedResource[]>();

  /** Replaces what the object waits for. */
  set(id: string, awaited: readonly AwaitedResource[]): void {
    for (const resource of this.#resourcesById.get(id) ?? []) {
      const ids = this.#idsByResource.get(resource);
      ids?.delete(id);
      if (ids?.size === 0) this.#idsByResource.delete(resource);
    }
    if (awaited.length > 0) this.#resourcesById.set(id, awaited);
    else this.#resourcesById.delete(id);
    for (const resource of awaited) this.#idsByResource.getOrInsertComputed(resource, () => new Set()).add(id);
  }
  /** Removes and returns the ids that have waited longest for this resource. */
  wake(resource: AwaitedResource, limit: number): string[] {
    const woken = takeFirst(this.#idsByResource.get(resource) ?? [], limit);
    for (const id of woken) this.set(id, []);
    return woken;
  }
}

export function takeFirst(ids: Iterable<string>, limit: number): string[] {
  const first: string[] = [];
  for (const id of ids) {
    if (first.length >= limit) break;
    first.push(id);
  }
  return first;
}

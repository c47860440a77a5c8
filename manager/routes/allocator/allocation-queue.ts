/**
 * The work queue of the allocator, which assigns IP addresses, subnets and ports: the objects that are due for a check,
 * and those that wait until a resource (an address, a port or a subnet) becomes free.
 */
import { ALLOCATION_KINDS, type AllocationResult, type AllocationBatch, type AllocationKind } from './decide.js';
import type { AddressDraft } from './draft.js';
import { takeFirst, WaitList, type AwaitedResource } from './wait-list.js';

/**
 * One pass of the allocator checks this many objects at most, so that it blocks the event loop for only a few
 * milliseconds.
 */
const BATCH_SIZE = 200;
/**
 * A network counts as this many objects: its subnet is compared with those of all others, and with all nodes'
 * addresses.
 */
const NETWORK_WEIGHT = 100;

const mapKinds = <T>(make: (kind: AllocationKind) => T): Record<AllocationKind, T> => ({
  networks: make('networks'),
  nodes: make('nodes'),
  services: make('services'),
  tasks: make('tasks'),
});

export class AllocationQueue {
  readonly #due = mapKinds(() => new Set<string>());
  readonly #waiting = mapKinds(() => new WaitList());
  /** The networks in which addresses have become free, and for which objects may still wait. */
  readonly #freed = new Set<AwaitedResource>();
  /**
   * Attachable networks that have no address range left for another node. In such a network, each node gets a range for
   * its standalone containers.
   */
  readonly #networksOutOfRanges = new Set<string>();

  get isEmpty(): boolean {
    return this.#freed.size === 0 && ALLOCATION_KINDS.every((kind) => this.#due[kind].size === 0);
  }
  add(kind: AllocationKind, ids: Iterable<string>): void {
    for (const id of ids) this.#due[kind].add(id);
  }
  addAll(due: AllocationBatch): void {
    for (const kind of ALLOCATION_KINDS) this.add(kind, due[kind]);
  }
  /** Replaces what the object waits for. */
  setAwaited(kind: AllocationKind, id: string, awaited: readonly AwaitedResource[]): void {
    this.#waiting[kind].set(id, awaited);
  }
  /** Records which resources the blocked objects wait for. Called when a pass has nothing left to write. */
  recordShortages({ blocked, outOfRanges }: AllocationResult): void {
    for (const { kind, id, awaited } of blocked) this.setAwaited(kind, id, awaited);
    for (const id of outOfRanges) this.#networksOutOfRanges.add(id);
  }
  /** Marks up to `limit` objects as due: those that have waited longest for this resource. Returns their number. */
  wake(resource: AwaitedResource, limit = Infinity): number {
    let count = 0;
    for (const kind of ALLOCATION_KINDS) {
      const woken = this.#waiting[kind].wake(resource, limit - count);
      this.add(kind, woken);
      count += woken.length;
    }
    return count;
  }
  markFreed(resource: AwaitedResource): void {
    this.#freed.add(resource);
  }
  /**
   * Wakes as many waiting objects as there are free addresses. `draft` holds the allocator's tentative assignments of
   * this pass, and counts the free addresses. A woken object may not take an address after all, so a network stays in
   * `#freed` until no address or no waiting object is left. When an address range becomes free in a network that had
   * none, all nodes are due.
   */
  wakeForFreed(draft: AddressDraft, listNodeIds: () => Iterable<string>): void {
    for (const resource of this.#freed) {
      if (this.#networksOutOfRanges.has(resource) && draft.hasRange(resource)) {
        this.#networksOutOfRanges.delete(resource);
        this.add('nodes', listNodeIds());
      }
      if (this.wake(resource, draft.countAvailable(resource)) === 0) this.#freed.delete(resource);
    }
  }
  forgetNetwork(networkId: string): void {
    this.#networksOutOfRanges.delete(networkId);
    this.setAwaited('networks', networkId, []);
  }
  /** Removes and returns the objects of the next pass. */
  takeBatch(): AllocationBatch {
    let remaining = BATCH_SIZE;
    return mapKinds((kind) => {
      const weight = kind === 'networks' ? NETWORK_WEIGHT : 1;
      const ids = takeFirst(this.#due[kind], remaining / weight);
      remaining -= ids.length * weight;
      for (const id of ids) {
        this.#due[kind].delete(id);
        this.setAwaited(kind, id, []);
      }
      return ids;
    });
  }
}

/** Splits the objects into two halves. Undefined if there are fewer than two. */
export function splitBatch(due: AllocationBatch): [AllocationBatch, AllocationBatch] | undefined {
  const all = ALLOCATION_KINDS.flatMap((kind) => due[kind].map((id) => ({ kind, id })));
  if (all.length < 2) return undefined;
  const toBatch = (part: typeof all): AllocationBatch =>
    mapKinds((kind) => part.filter((one) => one.kind === kind).map(({ id }) => id));
  const middle = Math.ceil(all.length / 2);
  return [toBatch(all.slice(0, middle)), toBatch(all.slice(middle))];
}

/**
 * The allocator's work queue: the objects that are due for a check, and those that wait until a resource (an address, a
 * port or a subnet) becomes free.
 */
import { KINDS, type Allocations, type Due, type DueKind } from './decide.js';
import type { Draft } from './draft.js';
import { firstOf, Waiting, type Awaited } from './waiting.js';

/**
 * One pass of the allocator checks this many objects at most, so that it blocks the event loop for only a few
 * milliseconds.
 */
const BATCH = 200;
/**
 * A network counts as this many objects: its subnet is compared with those of all others, and with all nodes'
 * addresses.
 */
const NETWORK_WEIGHT = 100;

const perKind = <T>(make: (kind: DueKind) => T): Record<DueKind, T> => ({
  networks: make('networks'),
  nodes: make('nodes'),
  services: make('services'),
  tasks: make('tasks'),
});

export class Agenda {
  readonly #due = perKind(() => new Set<string>());
  readonly #waiting = perKind(() => new Waiting());
  /** The networks in which addresses have become free, and for which objects may still wait. */
  readonly #freed = new Set<Awaited>();
  /** Attachable networks that have no address range left for another node. */
  readonly #crowded = new Set<string>();

  get isEmpty(): boolean {
    return this.#freed.size === 0 && KINDS.every((kind) => this.#due[kind].size === 0);
  }
  add(kind: DueKind, ids: Iterable<string>): void {
    for (const id of ids) this.#due[kind].add(id);
  }
  addAll(due: Due): void {
    for (const kind of KINDS) this.add(kind, due[kind]);
  }
  /** Replaces what the object waits for. */
  wait(kind: DueKind, id: string, awaited: readonly Awaited[]): void {
    this.#waiting[kind].set(id, awaited);
  }
  /** Records what the objects of a pass wait for, after the pass had nothing left to write. */
  settle({ short, crowded }: Allocations): void {
    for (const { kind, id, awaited } of short) this.wait(kind, id, awaited);
    for (const id of crowded) this.#crowded.add(id);
  }
  /** Makes the objects due that have waited longest for this resource. Returns their number. */
  wake(what: Awaited, most = Infinity): number {
    let count = 0;
    for (const kind of KINDS) {
      const woken = this.#waiting[kind].wake(what, most - count);
      this.add(kind, woken);
      count += woken.length;
    }
    return count;
  }
  free(what: Awaited): void {
    this.#freed.add(what);
  }
  /**
   * Wakes as many objects as there are free addresses. A woken object may not take one after all, so this continues
   * until no address or no object is left. When a range becomes free in a network that had none, all nodes are due.
   */
  offerFreed(draft: Draft, nodes: () => Iterable<string>): void {
    for (const what of this.#freed) {
      if (this.#crowded.has(what) && draft.hasRange(what)) {
        this.#crowded.delete(what);
        this.add('nodes', nodes());
      }
      if (this.wake(what, draft.roomFor(what)) === 0) this.#freed.delete(what);
    }
  }
  forget(networkId: string): void {
    this.#crowded.delete(networkId);
    this.wait('networks', networkId, []);
  }
  /** Removes and returns the objects of the next pass. */
  next(): Due {
    let left = BATCH;
    return perKind((kind) => {
      const weight = kind === 'networks' ? NETWORK_WEIGHT : 1;
      const ids = firstOf(this.#due[kind], left / weight);
      left -= ids.length * weight;
      for (const id of ids) {
        this.#due[kind].delete(id);
        this.wait(kind, id, []);
      }
      return ids;
    });
  }
}

/** Splits the objects into two halves. Undefined if there are fewer than two. */
export function halvesOf(due: Due): [Due, Due] | undefined {
  const all = KINDS.flatMap((kind) => due[kind].map((id) => ({ kind, id })));
  if (all.length < 2) return undefined;
  const dueOf = (part: typeof all): Due =>
    perKind((kind) => part.filter((one) => one.kind === kind).map(({ id }) => id));
  const middle = Math.ceil(all.length / 2);
  return [dueOf(all.slice(0, middle)), dueOf(all.slice(middle))];
}

/** The objects that the allocator must check, and those that wait until something becomes free. */
import { KINDS, type Allocations, type Due, type DueKind } from './decide.js';
import type { Draft } from './draft.js';
import { firstOf, Waiting, type Awaited } from './waiting.js';

/** One decision checks this many objects at most, so that it holds the thread for a few milliseconds. */
const BATCH = 200;
/** A network counts as this many: its subnet is compared with those of all others, and with all nodes' addresses. */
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
  /** Where addresses have become free, and somebody may still wait for them. */
  readonly #freed = new Set<Awaited>();
  /** See Allocations. */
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
  /** Notes the outcome of a decision that had nothing left to write. */
  settle({ short, crowded }: Allocations): void {
    for (const { kind, id, awaited } of short) this.wait(kind, id, awaited);
    for (const id of crowded) this.#crowded.add(id);
  }
  /** Makes the objects due that have waited longest for this. Returns their number. */
  wake(what: Awaited, most = Infinity): number {
    let count = 0;
    for (const kind of KINDS) {
      const woken = this.#waiting[kind].wake(what, most - count);
      this.add(kind, woken);
      count += woken.length;
    }
    return count;
  }
  /** Notes that addresses have become free. */
  free(what: Awaited): void {
    this.#freed.add(what);
  }
  /**
   * Wakes as many objects as there are free addresses. A woken object may not take one after all, so this continues until
   * no address or no object is left. `nodes`: the ids of all.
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
  /** Forgets a removed network. */
  forget(networkId: string): void {
    this.#crowded.delete(networkId);
    this.wait('networks', networkId, []);
  }
  /** Removes and returns the objects of the next decision. */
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

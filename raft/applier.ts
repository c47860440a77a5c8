import type { Clock, Millis } from '../lib/clock.js';
import { Slicer } from '../lib/slices.js';
import type { Entry } from './messages.js';

/**
 * Longer than the time slices of other work, all of which waits for commits. Otherwise a busy member would fall behind.
 */
export const SLICE: Millis = 25;

/**
 * Applies committed raft entries in order and exactly once, and yields to the event loop after each time slice. A slice
 * is measured in time, not entries, since the cost of an entry depends on the state machine's listeners and on the
 * machine.
 */
export class Applier {
  /** The last entry that the state machine has applied, or has restored with a snapshot. */
  last: { readonly index: number; readonly term: number };
  readonly #slicer: Slicer;
  readonly #apply: (entry: Entry) => void;
  #pause: Promise<void> | undefined;

  constructor(clock: Clock, last: Applier['last'], apply: (entry: Entry) => void) {
    this.#slicer = new Slicer(clock, SLICE);
    this.last = last;
    this.#apply = apply;
  }

  /**
   * Applies the entries after `lastApplied`, until the slice is used up. If some are left, returns a promise that
   * resolves when the next slice begins.
   */
  apply(entries: readonly Entry[]): Promise<void> | undefined {
    for (const entry of entries) {
      if (entry.index <= this.last.index) continue;
      // Yield for only one turn of the event loop, since all writes wait for this.
      if (this.#slicer.isFull) this.#pause = this.#slicer.pause(1).then(() => (this.#pause = undefined));
      if (this.#pause) return this.#pause;
      this.#slicer.step(() => this.#apply(entry));
      this.last = { index: entry.index, term: entry.term };
    }
    return undefined;
  }
}

import { nextTurn, type Clock, type Millis } from '../lib/clock.js';
import type { Entry } from './messages.js';

/** How long entries are applied without a pause. A fifth of a tick, so that ticks and heartbeats stay on time. */
const SLICE_MS = 10;

/**
 * Applies committed entries in order and each once, in slices. A slice is measured in time, since an entry costs what
 * the state machine's listeners do with it, on a machine of unknown speed.
 */
export class Applier {
  /** The last entry that the state machine has applied, or has restored with a snapshot. */
  last: { readonly index: number; readonly term: number };
  readonly #clock: Clock;
  readonly #apply: (entry: Entry) => void;
  #spent: Millis = 0;
  #pause: Promise<void> | undefined;

  constructor(clock: Clock, last: Applier['last'], apply: (entry: Entry) => void) {
    this.#clock = clock;
    this.last = last;
    this.#apply = apply;
  }

  /**
   * Applies those of the entries that follow `last`, until the slice is used up. If some are left, returns a promise
   * that resolves when the next slice begins.
   */
  apply(entries: readonly Entry[]): Promise<void> | undefined {
    for (const entry of entries) {
      if (entry.index <= this.last.index) continue;
      if (this.#spent >= SLICE_MS) return (this.#pause ??= this.#nextSlice());
      const start = this.#clock.monotonic();
      this.#apply(entry);
      this.last = { index: entry.index, term: entry.term };
      this.#spent += this.#clock.monotonic() - start;
    }
    return undefined;
  }
  async #nextSlice(): Promise<void> {
    await nextTurn();
    this.#spent = 0;
    this.#pause = undefined;
  }
}

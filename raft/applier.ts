import type { Clock, Millis } from '../lib/clock.js';
import { TimeSlicer } from '../lib/slices.js';
import type { RaftLogEntry } from './messages.js';

/**
 * How long entries are applied before yielding. It is longer than the time slices of other work, since that work waits
 * for commits, and a busy member would otherwise fall behind.
 */
export const APPLY_SLICE: Millis = 25;

/**
 * Applies committed raft entries in order and exactly once, and yields to the event loop after each time slice. A slice
 * is measured in time, not entries, since the cost of an entry depends on the state machine's listeners and on the
 * machine.
 */
export class EntryApplier {
  /** The last entry that the state machine has applied, or has restored with a snapshot. */
  lastApplied: { readonly index: number; readonly term: number };
  readonly #slicer: TimeSlicer;
  readonly #applyEntry: (entry: RaftLogEntry) => void;
  #pause: Promise<void> | undefined;

  constructor(clock: Clock, lastApplied: EntryApplier['lastApplied'], apply: (entry: RaftLogEntry) => void) {
    this.#slicer = new TimeSlicer(clock, APPLY_SLICE);
    this.lastApplied = lastApplied;
    this.#applyEntry = apply;
  }

  /**
   * Applies the entries after `lastApplied`, until the slice is used up. If some are left, returns a promise that
   * resolves when the next slice begins.
   */
  apply(entries: readonly RaftLogEntry[]): Promise<void> | undefined {
    for (const entry of entries) {
      if (entry.index <= this.lastApplied.index) continue;
      // Yield for only one turn of the event loop, since all writes wait for this.
      if (this.#slicer.isFull) this.#pause = this.#slicer.pause(1).then(() => (this.#pause = undefined));
      if (this.#pause) return this.#pause;
      this.#slicer.step(() => this.#applyEntry(entry));
      this.lastApplied = { index: entry.index, term: entry.term };
    }
    return undefined;
  }
}

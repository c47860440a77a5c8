/**
 * A volume is moved in passes: several while its tasks run, and a last one while they are stopped. This file decides
 * when enough passes have run, and estimates how long the last one will take. Pure.
 */
import type { Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import type { Changes } from '../../../model/volume/calls/transfer.js';

/** Copying one file or folder entry takes about as long as copying this many bytes. */
const ENTRY_BYTES = 16 * 1024;
/** A smaller pass measures the latency of the calls rather than the throughput. */
const MEASURABLE_BYTES = 8 * 2 ** 20;
/** If the changes are at least this fraction of the previous pass, they have stopped shrinking. */
const STEADY = 0.75;
/** The time for tasks to stop, and for the steps after the last pass. */
const HANDOVER: Millis = 1000;

const weightOf = ({ bytes, files }: Changes): number => bytes + files * ENTRY_BYTES;

export class Pace {
  /** The weight of each pass so far: its bytes, plus an allowance for its files. */
  readonly #weights: number[] = [];
  #ms: Millis = 0;

  get passes(): number {
    return this.#weights.length;
  }

  notePass(changes: Changes, ms: Millis): void {
    this.#weights.push(weightOf(changes));
    this.#ms += ms;
  }

  /** Whether another pass while the tasks run would shorten their pause. `changes` are what it would copy. */
  isWorthAPass(changes: Changes): boolean {
    const [weight, before] = [weightOf(changes), this.#weights.at(-1)];
    if (before === undefined) return true;
    if (this.passes >= limits.move_passes_max || this.#timeFor(weight) < limits.move_short_pass_ms) return false;
    // The first pass has copied the whole volume, which says nothing about its rate of change.
    return this.passes === 1 || weight < STEADY * before;
  }

  /** `scanTime` is how long finding the changes took. The new node needs as long again to check its copy. */
  pauseFor(changes: Changes, scan: Millis): Millis {
    return HANDOVER + 2 * scan + this.#timeFor(weightOf(changes) + changes.others * ENTRY_BYTES);
  }

  #timeFor(weight: number): Millis {
    const done = this.#weights.reduce((sum, each) => sum + each, 0);
    return (weight * this.#ms) / Math.max(done, MEASURABLE_BYTES);
  }
}

/** When a move has copied enough while the tasks run, and how long its last pass will take. Pure. */
import type { Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import type { Changes } from '../../../model/volume/calls/transfer.js';

/** An entry of a tree costs about as much time as that many bytes. */
const ENTRY_BYTES = 16 * 1024;
/** A pass with less than this shows the time of the calls, and not the speed. */
const MEASURABLE_BYTES = 8 * 2 ** 20;
/** Changes that keep this part of the pass before do not shrink any more. */
const STEADY = 0.75;
/** For tasks to stop, and for the steps after the last pass. */
const HANDOVER: Millis = 1000;

const weightOf = ({ bytes, files }: Changes): number => bytes + files * ENTRY_BYTES;

export class Pace {
  /** The weights of the passes so far. */
  readonly #weights: number[] = [];
  #ms: Millis = 0;

  get passes(): number {
    return this.#weights.length;
  }

  notePass(changes: Changes, ms: Millis): void {
    this.#weights.push(weightOf(changes));
    this.#ms += ms;
  }

  /** Whether another pass while the tasks run would shorten their pause. `changes`: what it would carry. */
  isWorthAPass(changes: Changes): boolean {
    const [weight, before] = [weightOf(changes), this.#weights.at(-1)];
    if (before === undefined) return true;
    if (this.passes >= limits.move_passes_max || this.#timeFor(weight) < limits.move_short_pass_ms) return false;
    // The first pass has carried the volume, which says nothing about the rate of its changes.
    return this.passes === 1 || weight < STEADY * before;
  }

  /** `scan`: the time in which the changes were found. The new node needs as long to check its copy. */
  pauseFor(changes: Changes, scan: Millis): Millis {
    return HANDOVER + 2 * scan + this.#timeFor(weightOf(changes) + changes.others * ENTRY_BYTES);
  }

  #timeFor(weight: number): Millis {
    const done = this.#weights.reduce((sum, each) => sum + each, 0);
    return (weight * this.#ms) / Math.max(done, MEASURABLE_BYTES);
  }
}

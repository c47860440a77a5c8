/**
 * A volume is moved to another node in passes, each of which copies what has changed since the previous one: several
 * while its tasks run, and a last one while they are stopped. This file decides when enough passes have run, and
 * estimates how long the last one will take. Pure.
 */
import type { Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import type { TransferChanges } from '../../../model/volume/calls/transfer.js';

/** Copying one file or folder entry takes about as long as copying this many bytes. */
const ENTRY_BYTES = 16 * 1024;
/** A smaller pass measures the latency of the calls rather than the throughput. */
const MEASURABLE_BYTES = 8 * 2 ** 20;
/** If the changes are at least this fraction of the previous pass, they have stopped shrinking. */
const CONVERGED_RATIO = 0.75;
/** The time for tasks to stop, and for the steps after the last pass. */
const HANDOVER_TIME: Millis = 1000;

/** Returns the cost of copying the changes, in bytes: their size, plus ENTRY_BYTES for each file. */
const computeWeight = ({ bytes, files }: TransferChanges): number => bytes + files * ENTRY_BYTES;

export class MovePacer {
  /** The weight of each pass so far: its bytes, plus an allowance for its files. */
  readonly #weights: number[] = [];
  #totalMs: Millis = 0;

  get passes(): number {
    return this.#weights.length;
  }

  recordPass(changes: TransferChanges, ms: Millis): void {
    this.#weights.push(computeWeight(changes));
    this.#totalMs += ms;
  }

  /** Whether another pass while the tasks run would shorten their pause. `changes` are what it would copy. */
  isAnotherPassUseful(changes: TransferChanges): boolean {
    const [weight, previousWeight] = [computeWeight(changes), this.#weights.at(-1)];
    if (previousWeight === undefined) return true;
    if (this.passes >= limits.move_passes_max || this.#estimateTime(weight) < limits.move_short_pass_ms) return false;
    // The first pass has copied the whole volume, which says nothing about its rate of change.
    return this.passes === 1 || weight < CONVERGED_RATIO * previousWeight;
  }

  /**
   * Estimates how long the tasks will be stopped for the last pass. `scanTime` is how long finding the changes took.
   * The new node needs as long again to check its copy. `changes.others` counts the entries that are not regular files.
   */
  estimatePause(changes: TransferChanges, scanTime: Millis): Millis {
    return HANDOVER_TIME + 2 * scanTime + this.#estimateTime(computeWeight(changes) + changes.others * ENTRY_BYTES);
  }

  #estimateTime(weight: number): Millis {
    const copiedWeight = this.#weights.reduce((sum, each) => sum + each, 0);
    return (weight * this.#totalMs) / Math.max(copiedWeight, MEASURABLE_BYTES);
  }
}

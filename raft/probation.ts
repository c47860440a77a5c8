/** 3 s at the usual length of a tick, which is several election timeouts. */
export const PROBATION_TICKS_MAX = 60;

/**
 * Tells a leader when a learner can be trusted with a vote. One that has just caught up may still stall, as when it
 * compacts the entries that it has applied. Such work grows with the work of catching up. So the learner must keep up
 * without a break for as long as it has been behind, and the learner of a small group waits only for a moment.
 */
export class Probation {
  #ticksBehind = 0;
  #ticksKeptUp = 0;

  tick(isKeepingUp: boolean): void {
    this.#ticksKeptUp = isKeepingUp ? this.#ticksKeptUp + 1 : 0;
    if (!isKeepingUp) this.#ticksBehind++;
  }
  get isPassed(): boolean {
    return this.#ticksKeptUp > Math.min(this.#ticksBehind, PROBATION_TICKS_MAX);
  }
}

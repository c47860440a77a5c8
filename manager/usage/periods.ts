import type { Millis } from '../../lib/clock.js';
import { addSides, NO_SIDES, type Period, type Sides } from '../../model/usage/requests.js';
import { SAMPLE_EVERY } from '../../model/usage/use.js';

/** The requests of one service, summed over the nodes for each period. Samples may arrive in any order. */
export class Periods {
  /** By the period's number, counted from the Unix epoch. */
  readonly #sums = new Map<number, Sides>();

  get isEmpty(): boolean {
    return this.#sums.size === 0;
  }

  add(slot: number, sides: Sides): void {
    this.#sums.set(slot, addSides(this.#sums.get(slot) ?? NO_SIDES, sides));
  }

  /** Oldest first. */
  between(from: Millis, until: Millis): Period[] {
    const periods: Period[] = [];
    for (const [slot, sides] of this.#sums) {
      const at = slot * SAMPLE_EVERY;
      if (at >= from && at < until) periods.push({ at, ...sides });
    }
    return periods.sort((a, b) => a.at - b.at);
  }

  /** Forgets what is further from `now` than `span`, also in the future: the clock may have been set back. */
  keepNear(now: Millis, span: Millis): void {
    for (const slot of this.#sums.keys()) if (Math.abs(slot * SAMPLE_EVERY - now) > span) this.#sums.delete(slot);
  }
}

import type { Millis } from '../../../lib/clock.js';
import { addSides, bothSides, type Sides, type Span, type TimedPeriod } from '../../../model/usage/requests.js';
import { SAMPLE_EVERY } from '../../../model/usage/use.js';

/**
 * The request counts of one service, summed over the nodes for each sampling period. Stable tasks and canaries are
 * counted separately. Samples may arrive in any order.
 */
export class Periods {
  /** By the period's number, counted from the Unix epoch. */
  readonly #sums = new Map<number, Sides & Span>();

  get isEmpty(): boolean {
    return this.#sums.size === 0;
  }

  add(slot: number, sides: Sides, span: Span): void {
    const sum = this.#sums.get(slot);
    // A node without requests does not widen the span.
    if (!sum || bothSides(sum).requests === 0) this.#sums.set(slot, { ...sides, ...span });
    else if (bothSides(sides).requests > 0) this.#sums.set(slot, { ...addSides(sum, sides), ...around(sum, span) });
  }

  /** Oldest first. */
  between(from: Millis, until: Millis): TimedPeriod[] {
    const periods: TimedPeriod[] = [];
    for (const [slot, sum] of this.#sums) {
      const at = slot * SAMPLE_EVERY;
      if (at >= from && at < until) periods.push({ at, ...sum });
    }
    return periods.sort((a, b) => a.at - b.at);
  }

  /** Forgets what is further from `now` than `span`, also in the future: the clock may have been set back. */
  keepNear(now: Millis, span: Millis): void {
    for (const slot of this.#sums.keys()) if (Math.abs(slot * SAMPLE_EVERY - now) > span) this.#sums.delete(slot);
  }
}

const around = (a: Span, b: Span): Span => ({ from: Math.min(a.from, b.from), until: Math.max(a.until, b.until) });

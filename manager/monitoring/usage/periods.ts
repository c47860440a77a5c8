import type { Millis } from '../../../lib/clock.js';
import {
  addByVersion,
  combineVersions,
  type TalliesByVersion,
  type RequestTimeSpan,
  type TimedPeriod,
} from '../../../model/usage/requests.js';
import { SAMPLE_INTERVAL } from '../../../model/usage/use.js';

/**
 * The request counts of one service, summed over the nodes for each sampling period. Stable tasks and canaries are
 * counted separately. Samples may arrive in any order.
 */
export class RequestPeriods {
  /** By the period's number, counted from the Unix epoch. */
  readonly #sums = new Map<number, TalliesByVersion & RequestTimeSpan>();

  get isEmpty(): boolean {
    return this.#sums.size === 0;
  }

  add(slot: number, sides: TalliesByVersion, span: RequestTimeSpan): void {
    const sum = this.#sums.get(slot);
    // A node without requests does not widen the span.
    if (!sum || combineVersions(sum).requests === 0) this.#sums.set(slot, { ...sides, ...span });
    else if (combineVersions(sides).requests > 0)
      this.#sums.set(slot, { ...addByVersion(sum, sides), ...unionSpans(sum, span) });
  }

  /** Oldest first. */
  listBetween(from: Millis, until: Millis): TimedPeriod[] {
    const periods: TimedPeriod[] = [];
    for (const [slot, sum] of this.#sums) {
      const at = slot * SAMPLE_INTERVAL;
      if (at >= from && at < until) periods.push({ at, ...sum });
    }
    return periods.sort((a, b) => a.at - b.at);
  }

  /** Forgets what is further from `now` than `span`, also in the future: the clock may have been set back. */
  prune(now: Millis, span: Millis): void {
    for (const slot of this.#sums.keys()) if (Math.abs(slot * SAMPLE_INTERVAL - now) > span) this.#sums.delete(slot);
  }
}

const unionSpans = (a: RequestTimeSpan, b: RequestTimeSpan): RequestTimeSpan => ({
  from: Math.min(a.from, b.from),
  until: Math.max(a.until, b.until),
});

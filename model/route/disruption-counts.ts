/** Arithmetic on the proxies' counts of disrupted requests. */
import type { DisruptionCounts } from './calls.js';

export const NO_DISRUPTIONS: DisruptionCounts = { held: 0, lost: 0, waiting: 0, errors: 0, waits: {} };

export function addDisruptions(a: DisruptionCounts, b: DisruptionCounts): DisruptionCounts {
  const waits = { ...a.waits };
  for (const [seconds, count] of Object.entries(b.waits)) waits[seconds] = (waits[seconds] ?? 0) + count;
  return {
    held: a.held + b.held,
    lost: a.lost + b.lost,
    waiting: a.waiting + b.waiting,
    errors: a.errors + b.errors,
    waits,
  };
}

/** `waiting` is no running total, so the result has the later value. */
export function subtractDisruptions(later: DisruptionCounts, earlier: DisruptionCounts): DisruptionCounts {
  const waits = Object.entries(later.waits).map(
    ([seconds, count]) => [seconds, count - (earlier.waits[seconds] ?? 0)] as const,
  );
  return {
    held: later.held - earlier.held,
    lost: later.lost - earlier.lost,
    waiting: later.waiting,
    errors: later.errors - earlier.errors,
    waits: Object.fromEntries(waits.filter(([, count]) => count > 0)),
  };
}

/**
 * Canary analysis: compares the error rate and latency of the canaries with those of the stable tasks, period by
 * period. A period has the request counts between two samples. docs/internals/releases.md gives the reasons.
 */
import type { Millis } from '../../lib/clock.js';
import { chanceOfErrors, excessOf } from '../usage/chance.js';
import { latencyOf, sumOfSides, type Sides, type Tally } from '../usage/requests.js';

/** Older responses are ignored, so that a long healthy stretch does not hide a canary that has started to fail. */
export const JUDGED_SPAN: Millis = 15 * 60_000;
/** With fewer requests to the canaries, there is no verdict. */
const LEAST_REQUESTS = 10;
/**
 * The highest accepted probability that one evaluation wrongly aborts an equally good version (`abort`), or delays its
 * promotion (`doubt`).
 */
const RISK = { abort: 1e-7, doubt: 1e-3 };
/**
 * Canaries count as slow if they are this much slower in each of `periods` periods. That is longer than most programs
 * need to warm up.
 */
const SLOW = { times: 2, moreSeconds: 0.2, periods: 18, leastRequests: 100 };
/** The mean latency of this many requests includes the rare requests that take very long. */
const MANY_REQUESTS = 500;

export type CanaryVerdict =
  /** `doubtful`: the canaries look worse, also in the latest period, but more responses are needed to decide. */
  | { kind: 'too_few' | 'no_worse' | 'doubtful' }
  /** `figures`: the evidence, as text for users. */
  | { kind: 'worse'; figures: string };

/** `periods` must be sorted oldest first. */
export function canaryVerdict(periods: readonly Sides[]): CanaryVerdict {
  const compared = periods.filter(({ stable, canary }) => stable.requests > 0 && canary.requests > 0);
  const isEnough = sumOfSides(compared).canary.requests >= LEAST_REQUESTS;
  const figures = isEnough ? (errorsIn(compared) ?? slownessIn(compared)) : undefined;
  if (figures !== undefined) return { kind: 'worse', figures };
  const last = compared.at(-1);
  if (last && excessOf(last) > 0 && chanceOfErrors(compared) <= RISK.doubt) return { kind: 'doubtful' };
  return { kind: isEnough ? 'no_worse' : 'too_few' };
}

/** Returns the error counts as text if the canaries fail significantly more often than the stable tasks. */
function errorsIn(periods: readonly Sides[]): string | undefined {
  // Simultaneous errors often have one cause, such as a lost connection. So the test must also hold without the worst
  // period.
  const others = periods.toSorted((a, b) => excessOf(b) - excessOf(a)).slice(1);
  if (![periods, others].every((part) => chanceOfErrors(part) <= RISK.abort)) return undefined;
  const { stable, canary } = sumOfSides(periods);
  return `${canary.errors} of ${canary.requests} requests failed, against ${stable.errors} of ${stable.requests}`;
}

/** Returns the mean latencies as text if the canaries were slow in every recent period. */
function slownessIn(periods: readonly Sides[]): string | undefined {
  const last = periods.filter(hasFairTimes).slice(-SLOW.periods);
  const { stable, canary } = sumOfSides(last);
  if (last.length < SLOW.periods || canary.timed < SLOW.leastRequests || !last.every(isSlow)) return undefined;
  return `they took ${millisOf(canary)} ms on average, against ${millisOf(stable)} ms`;
}

/** Stable tasks with far fewer requests than the canaries would mostly miss the rare slow requests, and seem faster. */
const hasFairTimes = ({ stable, canary }: Sides): boolean =>
  canary.timed > 0 && stable.timed >= Math.min(canary.timed / 2, MANY_REQUESTS);

function isSlow({ stable, canary }: Sides): boolean {
  const usual = latencyOf(stable) ?? Infinity;
  return (latencyOf(canary) ?? 0) >= Math.max(usual * SLOW.times, usual + SLOW.moreSeconds);
}

const millisOf = (tally: Tally): number => Math.round(1000 * (latencyOf(tally) ?? 0));

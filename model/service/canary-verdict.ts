/**
 * Canary analysis: compares the HTTP error rate and latency of the canaries with those of the stable tasks, period by
 * period. A period has the counts between two reports of the reverse proxies, as one tally for each version. In a
 * tally, `timed` is the number of requests whose latency is known.
 */
import type { Millis } from '../../lib/clock.js';
import { computeErrorProbability, computeExcessErrors } from '../usage/error-significance.js';
import { computeMeanLatency, sumByVersion, type TalliesByVersion, type RequestTally } from '../usage/requests.js';

/** Older responses are ignored, so that a long healthy stretch does not hide a canary that has started to fail. */
export const EVALUATION_WINDOW: Millis = 15 * 60_000;
/** With fewer requests to the canaries, there is no verdict. */
const MIN_REQUESTS = 10;
/**
 * The highest accepted probability that one evaluation wrongly aborts an equally good version (`abort`), or delays its
 * promotion (`doubt`). It is compared with `computeErrorProbability`: how likely chance alone is to cause the canaries'
 * extra errors.
 */
const FALSE_POSITIVE_RISK = { abort: 1e-7, doubt: 1e-3 };
/**
 * Canaries count as slow if, in each of `periods` periods, their latency is at least `factor` times that of the stable
 * tasks and at least `extraSeconds` more. These periods last longer than most programs need to warm up.
 */
const SLOWNESS_THRESHOLD = { factor: 2, extraSeconds: 0.2, periods: 18, minRequests: 100 };
/** The mean latency of this many requests includes the rare requests that take very long. */
const MANY_REQUESTS = 500;

export type CanaryVerdict =
  /** `doubtful`: the canaries look worse, also in the latest period, but more responses are needed to decide. */
  | { kind: 'too_few' | 'no_worse' | 'doubtful' }
  /** `figures`: the evidence, as text for users. */
  | { kind: 'worse'; figures: string };

/** `periods` must be sorted oldest first. */
export function evaluateCanaries(periods: readonly TalliesByVersion[]): CanaryVerdict {
  const compared = periods.filter(({ stable, canary }) => stable.requests > 0 && canary.requests > 0);
  const hasEnoughRequests = sumByVersion(compared).canary.requests >= MIN_REQUESTS;
  const figures = hasEnoughRequests ? (describeExcessErrors(compared) ?? describeExcessLatency(compared)) : undefined;
  if (figures !== undefined) return { kind: 'worse', figures };
  const last = compared.at(-1);
  if (last && computeExcessErrors(last) > 0 && computeErrorProbability(compared) <= FALSE_POSITIVE_RISK.doubt)
    return { kind: 'doubtful' };
  return { kind: hasEnoughRequests ? 'no_worse' : 'too_few' };
}

/** Returns the error counts as text if the canaries fail significantly more often than the stable tasks. */
function describeExcessErrors(periods: readonly TalliesByVersion[]): string | undefined {
  // Simultaneous errors often have one cause, such as a lost connection. So the difference must stay significant
  // without the worst period.
  const withoutWorst = periods.toSorted((a, b) => computeExcessErrors(b) - computeExcessErrors(a)).slice(1);
  if (![periods, withoutWorst].every((part) => computeErrorProbability(part) <= FALSE_POSITIVE_RISK.abort))
    return undefined;
  const { stable, canary } = sumByVersion(periods);
  return `${canary.errors} of ${canary.requests} requests failed, against ${stable.errors} of ${stable.requests}`;
}

/** Returns the mean latencies as text if the canaries were slow in every recent period. */
function describeExcessLatency(periods: readonly TalliesByVersion[]): string | undefined {
  const recent = periods.filter(hasComparableLatencies).slice(-SLOWNESS_THRESHOLD.periods);
  const { stable, canary } = sumByVersion(recent);
  if (
    recent.length < SLOWNESS_THRESHOLD.periods ||
    canary.timed < SLOWNESS_THRESHOLD.minRequests ||
    !recent.every(isSlow)
  )
    return undefined;
  return `they took ${computeLatencyMillis(canary)} ms on average, against ${computeLatencyMillis(stable)} ms`;
}

/**
 * Whether the stable tasks have enough requests for a comparison. Stable tasks with far fewer requests than the
 * canaries would mostly miss the rare slow requests, and seem faster.
 */
const hasComparableLatencies = ({ stable, canary }: TalliesByVersion): boolean =>
  canary.timed > 0 && stable.timed >= Math.min(canary.timed / 2, MANY_REQUESTS);

function isSlow({ stable, canary }: TalliesByVersion): boolean {
  const stableLatency = computeMeanLatency(stable) ?? Infinity;
  return (
    (computeMeanLatency(canary) ?? 0) >=
    Math.max(stableLatency * SLOWNESS_THRESHOLD.factor, stableLatency + SLOWNESS_THRESHOLD.extraSeconds)
  );
}

const computeLatencyMillis = (tally: RequestTally): number => Math.round(1000 * (computeMeanLatency(tally) ?? 0));

/**
 * A significance test: whether the canaries, or a new release, have so many more HTTP errors than the stable tasks
 * (those of the old version) that chance does not explain it. A period is one reporting interval, with the counts of
 * requests and errors of each version.
 */
import { combineVersions, computeErrorRate, sumByVersion, type TalliesByVersion } from './requests.js';

/**
 * With many requests, even a tiny difference is significant. So the error rate and the odds must also differ by this
 * much.
 */
const MIN_DIFFERENCE = { errorRate: 0.01, oddsRatio: 2 };

/** Returns how many more errors the canaries have than their share of the period's requests would explain. */
export const computeExcessErrors = (period: TalliesByVersion): number =>
  period.canary.errors - period.canary.requests * computeErrorRate(combineVersions(period));

/**
 * Returns an upper bound for the probability that an equally good version looks this bad, or 1 if the difference is
 * small. The excess errors are computed for each period and then summed. That stays valid if the error rate changes
 * between periods: with equally good versions, chance alone decides which version gets a period's errors.
 */
export function computeErrorProbability(periods: readonly TalliesByVersion[]): number {
  const { stable, canary } = sumByVersion(periods);
  const [stableRate, canaryRate] = [computeErrorRate(stable), computeErrorRate(canary)];
  const isLarge =
    canaryRate >= stableRate + MIN_DIFFERENCE.errorRate &&
    canaryRate * (1 - stableRate) >= MIN_DIFFERENCE.oddsRatio * stableRate * (1 - canaryRate);
  const excess = periods.reduce((sum, period) => sum + computeExcessErrors(period), 0);
  if (!isLarge || excess <= 0) return 1;
  // The excess can be measured twice: as extra errors of the canaries, and as extra successful responses of the stable
  // tasks. Both give a valid bound, so the tighter one is used.
  return Math.min(
    computeChernoffBound(excess, canary.errors, canary.requests),
    computeChernoffBound(excess, stable.requests - stable.errors, stable.requests),
  );
}

/** Chernoff's bound for the probability of `hits` or more in `draws`, when `excess` fewer are expected. */
function computeChernoffBound(excess: number, hits: number, draws: number): number {
  const term = (observed: number, expected: number): number =>
    observed > 0 ? observed * Math.log(observed / expected) : 0;
  return Math.exp(-term(hits, hits - excess) - term(draws - hits, draws - hits + excess));
}

/**
 * A significance test: whether the canaries (or a new release) have so many more HTTP errors than the stable tasks that
 * chance does not explain it.
 */
import { bothSides, errorShare, sumOfSides, type Sides } from './requests.js';

/**
 * With many requests, even a tiny difference is significant. So the error rate and the odds must also differ by this
 * much.
 */
const ERRORS = { more: 0.01, times: 2 };

/** Returns how many more errors the canaries have than their share of the period's requests would explain. */
export const excessOf = (period: Sides): number =>
  period.canary.errors - period.canary.requests * errorShare(bothSides(period));

/**
 * Returns an upper bound for the probability that an equally good version looks this bad, or 1 if the difference is
 * small. With equal versions, chance alone decides which side gets a period's errors, even if the error rate changes
 * between periods.
 */
export function chanceOfErrors(periods: readonly Sides[]): number {
  const { stable, canary } = sumOfSides(periods);
  const [usual, share] = [errorShare(stable), errorShare(canary)];
  const isLarge = share >= usual + ERRORS.more && share * (1 - usual) >= ERRORS.times * usual * (1 - share);
  const excess = periods.reduce((sum, period) => sum + excessOf(period), 0);
  if (!isLarge || excess <= 0) return 1;
  // The same excess shows in the successful responses of the stable tasks. The smaller side gives the tighter bound.
  return Math.min(
    chanceOfExcess(excess, canary.errors, canary.requests),
    chanceOfExcess(excess, stable.requests - stable.errors, stable.requests),
  );
}

/** Chernoff's bound for the probability of `hits` or more in `draws`, when `excess` fewer are expected. */
function chanceOfExcess(excess: number, hits: number, draws: number): number {
  const term = (seen: number, expected: number): number => (seen > 0 ? seen * Math.log(seen / expected) : 0);
  return Math.exp(-term(hits, hits - excess) - term(draws - hits, draws - hits + excess));
}

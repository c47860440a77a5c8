/** Tells whether one side has so many more errors than the other that chance does not explain it. */
import { bothSides, errorShare, sumOfSides, type Sides } from './requests.js';

/** With many requests, any difference is certain. It must also be this large: in the share, and in the odds. */
const ERRORS = { more: 0.01, times: 2 };

/** The errors that the canaries have beyond their share of the period's errors. */
export const excessOf = (period: Sides): number =>
  period.canary.errors - period.canary.requests * errorShare(bothSides(period));

/**
 * Returns a bound for the chance that an equal version looks this bad, or 1 if the difference is small. With equal
 * versions, chance alone decides which side gets a period's errors, however their rate changes from period to period.
 */
export function chanceOfErrors(periods: readonly Sides[]): number {
  const { stable, canary } = sumOfSides(periods);
  const [usual, share] = [errorShare(stable), errorShare(canary)];
  const isLarge = share >= usual + ERRORS.more && share * (1 - usual) >= ERRORS.times * usual * (1 - share);
  const excess = periods.reduce((sum, period) => sum + excessOf(period), 0);
  if (!isLarge || excess <= 0) return 1;
  // The same excess shows in the good answers of the stable tasks. The smaller side gives the sharper bound.
  return Math.min(
    chanceOfExcess(excess, canary.errors, canary.requests),
    chanceOfExcess(excess, stable.requests - stable.errors, stable.requests),
  );
}

/** Chernoff's bound for the chance of `hits` or more in `draws`, when `excess` fewer are expected. */
function chanceOfExcess(excess: number, hits: number, draws: number): number {
  const term = (seen: number, expected: number): number => (seen > 0 ? seen * Math.log(seen / expected) : 0);
  return Math.exp(-term(hits, hits - excess) - term(draws - hits, draws - hits + excess));
}

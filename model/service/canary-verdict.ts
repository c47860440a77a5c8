/**
 * Judges canaries by their answers, against those of the stable tasks in the same time. docs/internals/releases.md
 * gives the reasons.
 */
import type { Millis } from '../../lib/clock.js';
import { chanceOfErrors, excessOf } from '../usage/chance.js';
import { latencyOf, sumOfSides, type Sides, type Tally } from '../usage/requests.js';

/** Older answers no longer count, so a long good time does not hide a canary that has become bad. */
export const JUDGED_SPAN: Millis = 15 * 60_000;
/** With fewer requests to the canaries, there is no verdict. */
const LEAST_REQUESTS = 10;
/** The most that one look may risk to call an equal version worse, and to delay its promotion. */
const RISK = { abort: 1e-7, doubt: 1e-3 };
/** Slow canaries are this much slower in each of so many periods. That is longer than most programs warm up. */
const SLOW = { times: 2, moreSeconds: 0.2, periods: 18, leastRequests: 100 };
/** The mean of so many requests includes the rare ones that take very long. */
const MANY_REQUESTS = 500;

export type CanaryVerdict =
  /** `doubtful`: much speaks against them, also their latest answers, so the next ones will tell. */
  | { kind: 'too_few' | 'no_worse' | 'doubtful' }
  /** `figures`: for users. */
  | { kind: 'worse'; figures: string };

/** `periods`: the oldest first. */
export function canaryVerdict(periods: readonly Sides[]): CanaryVerdict {
  const compared = periods.filter(({ stable, canary }) => stable.requests > 0 && canary.requests > 0);
  const isEnough = sumOfSides(compared).canary.requests >= LEAST_REQUESTS;
  const figures = isEnough ? (errorsIn(compared) ?? slownessIn(compared)) : undefined;
  if (figures !== undefined) return { kind: 'worse', figures };
  const last = compared.at(-1);
  if (last && excessOf(last) > 0 && chanceOfErrors(compared) <= RISK.doubt) return { kind: 'doubtful' };
  return { kind: isEnough ? 'no_worse' : 'too_few' };
}

/** Returns the figures, if the canaries fail more often. */
function errorsIn(periods: readonly Sides[]): string | undefined {
  // Errors of one moment have one cause, such as a lost connection. So the worst period is no evidence.
  const others = periods.toSorted((a, b) => excessOf(b) - excessOf(a)).slice(1);
  if (![periods, others].every((part) => chanceOfErrors(part) <= RISK.abort)) return undefined;
  const { stable, canary } = sumOfSides(periods);
  return `${canary.errors} of ${canary.requests} requests failed, against ${stable.errors} of ${stable.requests}`;
}

/** Returns the figures, if the canaries were slow in all of the last periods. */
function slownessIn(periods: readonly Sides[]): string | undefined {
  const last = periods.filter(hasFairTimes).slice(-SLOW.periods);
  const { stable, canary } = sumOfSides(last);
  if (last.length < SLOW.periods || canary.timed < SLOW.leastRequests || !last.every(isSlow)) return undefined;
  return `they took ${millisOf(canary)} ms on average, against ${millisOf(stable)} ms`;
}

/** A side with far fewer requests would mostly miss the long ones, and so seem faster. */
const hasFairTimes = ({ stable, canary }: Sides): boolean =>
  canary.timed > 0 && stable.timed >= Math.min(canary.timed / 2, MANY_REQUESTS);

function isSlow({ stable, canary }: Sides): boolean {
  const usual = latencyOf(stable) ?? Infinity;
  return (latencyOf(canary) ?? 0) >= Math.max(usual * SLOW.times, usual + SLOW.moreSeconds);
}

const millisOf = (tally: Tally): number => Math.round(1000 * (latencyOf(tally) ?? 0));

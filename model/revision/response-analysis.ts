/**
 * Decides whether a release (the new version that a deploy has rolled out) has made a service worse. It compares the
 * service's HTTP error rate at the reverse proxies with that of the minutes before the release (the baseline). A tally
 * is a count of requests and errors. A period has the tallies between two reports of the proxies, and a window is
 * several consecutive periods. All lists are sorted oldest first.
 */
import type { Millis } from '../../lib/clock.js';
import { computeErrorProbability } from '../usage/error-significance.js';
import {
  addTallies,
  combineVersions,
  computeErrorRate,
  NO_REQUESTS,
  type RequestPeriod,
  type RequestTally,
  type TimedPeriod,
} from '../usage/requests.js';

/** Fewer requests prove nothing. */
const MIN_REQUESTS = 10;
/** The minimum if there is no baseline to compare the requests with. */
const MIN_REQUESTS_WITHOUT_BASELINE = 20;
/** A rise of the error rate by this much is significant. */
const CLEAR_ERROR_RATE_RISE = 0.05;
/**
 * If the release has served only a part of the requests, a rise by this much is a reason to wait for more responses.
 */
const SLIGHT_ERROR_RATE_RISE = 0.01;
/** This many errors beyond twice the number that the baseline predicts are also a reason to wait. */
const EXTRA_ERRORS_MIN = 3;
const MAJORITY_ERROR_RATE = 0.5;
/** The highest accepted probability that one evaluation calls an equally good version worse. */
const FALSE_POSITIVE_RISK = 1e-5;
/** Errors must occur in each of this many parts of a time window. A single burst of errors has another cause. */
const WINDOW_PARTS = 3;

export type ReleaseResponseVerdict =
  /** `doubtful`: the latest responses are bad, but more are needed to decide. */
  | { kind: 'no_worse' | 'doubtful' }
  /**
   * `answers_worse`: more errors than before. `still_fails`: most requests fail, but the release is not known to be the
   * cause. `figures`: the evidence, as text for users.
   */
  | { kind: 'answers_worse' | 'still_fails'; figures: string };

export interface ReleaseComparison {
  /** The baseline, from `computeBaseline`. Undefined if the service had no routes. */
  before: RequestTally | undefined;
  /**
   * From this time on, only the new release serves requests. Earlier errors, such as those of the restart itself, do
   * not count.
   */
  since: Millis;
  /** For how many periods with requests the errors must persist. */
  minPeriods: number;
  /** Whether a planned stop explains the errors of a period. They prove nothing, but are a reason to wait. */
  isExcused: (period: TimedPeriod) => boolean;
}

/**
 * Returns the baseline: the window with the worst error rate that ends at `until`. The worst is used so that a release
 * is not blamed for a failure that began just before it, and that it may be meant to fix. Errors that had already
 * stopped are excluded, since they would excuse a release that breaks a recovered site.
 */
export function computeBaseline(periods: readonly TimedPeriod[], from: Millis, until: Millis): RequestTally {
  const inRange = listNonEmptyTallies(periods.filter((period) => period.from >= from && period.until <= until));
  const sinceLastErrors = inRange.slice(
    inRange.findLastIndex((tally) => computeErrorRate(tally) >= CLEAR_ERROR_RATE_RISE) + 1,
  );
  const windows = listSuffixes(sumTallies(sinceLastErrors).requests >= MIN_REQUESTS ? sinceLastErrors : inRange).map(
    sumTallies,
  );
  const significant = windows.filter(({ requests }) => requests >= MIN_REQUESTS);
  return significant.toSorted((a, b) => computeErrorRate(b) - computeErrorRate(a))[0] ?? windows[0] ?? NO_REQUESTS;
}

export function evaluateReleaseResponses(
  periods: readonly TimedPeriod[],
  { before: baseline, since, minPeriods, isExcused }: ReleaseComparison,
): ReleaseResponseVerdict {
  const releaseTallies = listNonEmptyTallies(periods.filter((period) => period.from >= since && !isExcused(period)));
  const latest = releaseTallies.at(-1);
  if (!latest) {
    const mixedTally = sumTallies(listNonEmptyTallies(periods.filter(({ until }) => until >= since)));
    return { kind: shouldWaitForMoreResponses(mixedTally, baseline) ? 'doubtful' : 'no_worse' };
  }
  const windows = listSuffixes(releaseTallies).filter(({ length }) => length >= minPeriods);
  const worseWindow = baseline && windows.find((window) => isWorse(window, baseline));
  if (worseWindow) {
    const earlier = baseline.requests > 0 ? `, against ${baseline.errors} of ${baseline.requests} before` : '';
    return { kind: 'answers_worse', figures: formatErrorCounts(worseWindow) + earlier };
  }
  const failingWindow = windows.find(isMostlyFailing);
  if (failingWindow) return { kind: 'still_fails', figures: formatErrorCounts(failingWindow) };
  return { kind: computeErrorRate(latest) >= computeAlarmRate(baseline) ? 'doubtful' : 'no_worse' };
}

/**
 * Whether to wait for more responses, given requests that the new release has served only in part (`mixedTally`). The
 * release's share of these requests may be tiny, as after a rush of visitors or a slow start. So the number of errors
 * counts too, not only the rate.
 */
export function shouldWaitForMoreResponses(mixedTally: RequestTally, baseline: RequestTally | undefined): boolean {
  const baselineRate = getBaselineRate(baseline);
  return (
    computeErrorRate(mixedTally) >= Math.min(baselineRate + SLIGHT_ERROR_RATE_RISE, CLEAR_ERROR_RATE_RISE) ||
    mixedTally.errors >= 2 * baselineRate * mixedTally.requests + EXTRA_ERRORS_MIN
  );
}

/** Whether there were enough requests in these periods, and no more errors than usual. */
export function areResponsesHealthy(periods: readonly RequestPeriod[], baseline: RequestTally | undefined): boolean {
  const all = sumTallies(listNonEmptyTallies(periods));
  return all.requests >= MIN_REQUESTS && computeErrorRate(all) < computeAlarmRate(baseline);
}

/**
 * Whether the error rate in the window is significantly above the baseline. `computeErrorProbability` returns how
 * likely chance alone is to give the second tally that many more errors than the first. It also serves canary deploys,
 * hence the names `stable` and `canary`.
 */
function isWorse(window: readonly RequestTally[], baseline: RequestTally): boolean {
  // If a working site now mostly fails, no statistical test is needed. A site without requests is assumed to have
  // worked.
  if (getBaselineRate(baseline) < CLEAR_ERROR_RATE_RISE && isMostlyFailing(window)) return true;
  const after = sumTallies(window);
  if (Math.min(baseline.requests, after.requests) < MIN_REQUESTS) return false;
  if (!failsThroughout(window, computeErrorRate(baseline) + CLEAR_ERROR_RATE_RISE)) return false;
  return (
    computeErrorRate(baseline) < MAJORITY_ERROR_RATE &&
    computeErrorProbability([{ stable: baseline, canary: after }]) <= FALSE_POSITIVE_RISK
  );
}

const isMostlyFailing = (window: readonly RequestTally[]): boolean =>
  sumTallies(window).requests >= MIN_REQUESTS_WITHOUT_BASELINE && failsThroughout(window, MAJORITY_ERROR_RATE);

function failsThroughout(window: readonly RequestTally[], errorRate: number): boolean {
  const count = Math.min(WINDOW_PARTS, window.length);
  const getPartStart = (part: number): number => Math.ceil((part * window.length) / count);
  const parts = Array.from({ length: count }, (_, part) => window.slice(getPartStart(part), getPartStart(part + 1)));
  return parts.every((part) => computeErrorRate(sumTallies(part)) >= errorRate);
}

/** Returns the error rate from which a release may be at fault. */
const computeAlarmRate = (baseline: RequestTally | undefined): number =>
  Math.min(MAJORITY_ERROR_RATE, getBaselineRate(baseline) + CLEAR_ERROR_RATE_RISE);
const getBaselineRate = (baseline: RequestTally | undefined): number =>
  baseline?.requests ? computeErrorRate(baseline) : 0;

function formatErrorCounts(window: readonly RequestTally[]): string {
  const { requests, errors } = sumTallies(window);
  return `${Math.round(errors)} of ${Math.round(requests)} requests failed`;
}

const listNonEmptyTallies = (periods: readonly RequestPeriod[]): RequestTally[] =>
  periods.map(combineVersions).filter(({ requests }) => requests > 0);
const sumTallies = (tallies: readonly RequestTally[]): RequestTally => tallies.reduce(addTallies, NO_REQUESTS);
/** Returns all non-empty suffixes of the list, the longest first. */
const listSuffixes = <T>(all: readonly T[]): T[][] => all.map((_, from) => all.slice(from));

/**
 * Decides whether a release has made a service worse, by comparing the HTTP error rate of its routes with the minutes
 * before the release (the baseline). A period has the request counts between two samples, and each list of periods is
 * sorted oldest first. docs/internals/releases.md gives the reasons.
 */
import type { Millis } from '../../lib/clock.js';
import { chanceOfErrors } from '../usage/chance.js';
import {
  addTallies,
  bothSides,
  errorShare,
  NO_REQUESTS,
  type Period,
  type Tally,
  type TimedPeriod,
} from '../usage/requests.js';

/** Fewer requests prove nothing. */
const LEAST_REQUESTS = 10;
/** The minimum if there is no baseline to compare the requests with. */
const LEAST_ALONE = 20;
/** A rise of the error rate by this much is significant. */
const CLEARLY = 0.05;
/** The rise that causes a doubt if the release has served only a small part of the requests. */
const A_HINT = 0.01;
/** This many errors beyond twice the baseline's number also cause a doubt. */
const A_FEW = 3;
const MOST = 0.5;
/** The highest accepted probability that one evaluation calls an equally good version worse. */
const RISK = 1e-5;
/** Errors must occur in each of this many parts of a time window. A single burst of errors has another cause. */
const PARTS = 3;

export type AnswersVerdict =
  /** `doubtful`: the latest responses are bad, but more are needed to decide. */
  | { kind: 'no_worse' | 'doubtful' }
  /** `figures`: the evidence, as text for users. */
  | { kind: 'answers_worse' | 'still_fails'; figures: string };

export interface Comparison {
  /** The baseline, from `computeBaseline`. Undefined if the service had no routes. */
  before: Tally | undefined;
  /**
   * From this time on, only the new release serves requests. Earlier errors, such as those of the restart itself, do
   * not count.
   */
  since: Millis;
  /** For how many periods with requests the errors must persist. */
  lasting: number;
}

/**
 * Returns the baseline: the window with the worst error rate that ends at `until`. The worst is used so that a fix is
 * not blamed for a failure that began just before it. Errors that had already stopped are excluded, since they would
 * excuse a release that breaks a recovered site.
 */
export function answersBefore(periods: readonly TimedPeriod[], from: Millis, until: Millis): Tally {
  const within = talliesOf(periods.filter((period) => period.from >= from && period.until <= until));
  const calm = within.slice(within.findLastIndex((tally) => errorShare(tally) >= CLEARLY) + 1);
  const stretches = endsOf(sumOf(calm).requests >= LEAST_REQUESTS ? calm : within).map(sumOf);
  const telling = stretches.filter(({ requests }) => requests >= LEAST_REQUESTS);
  return telling.toSorted((a, b) => errorShare(b) - errorShare(a))[0] ?? stretches[0] ?? NO_REQUESTS;
}

export function answersVerdict(
  periods: readonly TimedPeriod[],
  { before, since, lasting }: Comparison,
): AnswersVerdict {
  const own = talliesOf(periods.filter(({ from }) => from >= since));
  const latest = own.at(-1);
  if (!latest) {
    const mixed = sumOf(talliesOf(periods.filter(({ until }) => until >= since)));
    return { kind: raisesDoubt(mixed, before) ? 'doubtful' : 'no_worse' };
  }
  const stretches = endsOf(own).filter(({ length }) => length >= lasting);
  const worse = before && stretches.find((stretch) => isWorse(stretch, before));
  if (worse) {
    const earlier = before.requests > 0 ? `, against ${before.errors} of ${before.requests} before` : '';
    return { kind: 'answers_worse', figures: figuresOf(worse) + earlier };
  }
  const failing = stretches.find(mostFail);
  if (failing) return { kind: 'still_fails', figures: figuresOf(failing) };
  return { kind: errorShare(latest) >= alarmingAfter(before) ? 'doubtful' : 'no_worse' };
}

/**
 * Whether to wait for more responses, given requests that the new release has served only in part (`mixed`). Its part
 * may be tiny, as after a rush of visitors or a slow start. So the number of errors counts too, not only the rate.
 */
export function raisesDoubt(mixed: Tally, before: Tally | undefined): boolean {
  const usual = usualOf(before);
  return errorShare(mixed) >= Math.min(usual + A_HINT, CLEARLY) || mixed.errors >= 2 * usual * mixed.requests + A_FEW;
}

/** Whether there were enough requests in these periods, and no more errors than usual. */
export function answersWell(periods: readonly Period[], before: Tally | undefined): boolean {
  const all = sumOf(talliesOf(periods));
  return all.requests >= LEAST_REQUESTS && errorShare(all) < alarmingAfter(before);
}

function isWorse(stretch: readonly Tally[], before: Tally): boolean {
  // If a working site now mostly fails, no statistical test is needed. A site without requests is assumed to have
  // worked.
  if (usualOf(before) < CLEARLY && mostFail(stretch)) return true;
  const after = sumOf(stretch);
  if (Math.min(before.requests, after.requests) < LEAST_REQUESTS) return false;
  if (!failsThroughout(stretch, errorShare(before) + CLEARLY)) return false;
  return errorShare(before) < MOST && chanceOfErrors([{ stable: before, canary: after }]) <= RISK;
}

const mostFail = (stretch: readonly Tally[]): boolean =>
  sumOf(stretch).requests >= LEAST_ALONE && failsThroughout(stretch, MOST);

function failsThroughout(stretch: readonly Tally[], share: number): boolean {
  const count = Math.min(PARTS, stretch.length);
  const edge = (part: number): number => Math.ceil((part * stretch.length) / count);
  const parts = Array.from({ length: count }, (_, part) => stretch.slice(edge(part), edge(part + 1)));
  return parts.every((part) => errorShare(sumOf(part)) >= share);
}

/** Returns the error rate from which a release may be at fault. */
const alarmingAfter = (before: Tally | undefined): number => Math.min(MOST, usualOf(before) + CLEARLY);
const usualOf = (before: Tally | undefined): number => (before?.requests ? errorShare(before) : 0);

function figuresOf(stretch: readonly Tally[]): string {
  const { requests, errors } = sumOf(stretch);
  return `${Math.round(errors)} of ${Math.round(requests)} requests failed`;
}

const talliesOf = (periods: readonly Period[]): Tally[] =>
  periods.map(bothSides).filter(({ requests }) => requests > 0);
const sumOf = (tallies: readonly Tally[]): Tally => tallies.reduce(addTallies, NO_REQUESTS);
/** Returns all non-empty suffixes of the list, the longest first. */
const endsOf = <T>(all: readonly T[]): T[][] => all.map((_, from) => all.slice(from));

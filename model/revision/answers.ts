/**
 * Judges a release by what a service's routes answer, against the minutes before it. docs/internals/releases.md gives
 * the reasons. Each list of periods has the oldest first.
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
/** The same, where there is nothing to compare them with. */
const LEAST_ALONE = 20;
/** A clear rise in the share of errors. */
const CLEARLY = 0.05;
/** The same, among requests of which the release has had only a small part. */
const A_HINT = 0.01;
/** Errors beyond twice the usual number. */
const A_FEW = 3;
const MOST = 0.5;
/** The most that one look may risk to call an equal version worse. */
const RISK = 1e-5;
/** Errors must show in each of so many parts of the time. Those of one moment have another cause. */
const PARTS = 3;

export type AnswersVerdict =
  /** `doubtful`: the latest answers are bad, so the next ones will tell. */
  | { kind: 'no_worse' | 'doubtful' }
  /** `figures`: for users. */
  | { kind: 'answers_worse' | 'still_fails'; figures: string };

export interface Comparison {
  /** From `answersBefore`. Undefined: the service had no routes. */
  before: Tally | undefined;
  /** Since then, only the release answers. Errors of the change itself, such as a restart, do not count. */
  since: Millis;
  /** For how many periods with requests the errors must last. */
  lasting: number;
}

/**
 * Returns the worst stretch that ends at `until`, since a site that has just begun to fail gets its fix next. Errors
 * that have ended are left out. They would excuse a release that breaks a site which works again.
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
 * Whether requests of which the release has had only a part are a reason to wait for more. That part may be tiny, as
 * after a rush of visitors or a slow start. So the number of errors counts too, not only their share.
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
  // A plain failure of a site that has worked needs no more proof. One without visitors is taken to have worked.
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

/** Returns the share of errors from which on a release may be at fault. */
const alarmingAfter = (before: Tally | undefined): number => Math.min(MOST, usualOf(before) + CLEARLY);
const usualOf = (before: Tally | undefined): number => (before?.requests ? errorShare(before) : 0);

function figuresOf(stretch: readonly Tally[]): string {
  const { requests, errors } = sumOf(stretch);
  return `${Math.round(errors)} of ${Math.round(requests)} requests failed`;
}

const talliesOf = (periods: readonly Period[]): Tally[] =>
  periods.map(bothSides).filter(({ requests }) => requests > 0);
const sumOf = (tallies: readonly Tally[]): Tally => tallies.reduce(addTallies, NO_REQUESTS);
/** Returns each run of entries that includes the last one, the longest first. */
const endsOf = <T>(all: readonly T[]): T[][] => all.map((_, from) => all.slice(from));

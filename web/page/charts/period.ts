/** The time interval that an axis shows, and its conversion to and from URL parameters. Pure. */
import { DAY, HOUR, MINUTE, rfc3339, type Millis } from '../../../lib/clock.js';
import { momentOf } from '../../../lib/moment.js';
import { dateText, minuteText, secondText } from '../story/times.js';

export interface Period {
  from: Millis;
  to: Millis;
}

/**
 * Each value is a time, or a duration before now such as "6h". If `until` is "", the range follows the current time.
 */
export type Range = { since: string; until: string };

const SHORTEST: Millis = 10_000;
/** No history is kept longer than this. */
const LONGEST: Millis = 90 * DAY;

export const SPANS: readonly (readonly [since: string, span: Millis])[] = [
  ['15m', 15 * MINUTE],
  ['1h', HOUR],
  ['6h', 6 * HOUR],
  ['24h', DAY],
  ['7d', 7 * DAY],
  ['30d', 30 * DAY],
  ['90d', LONGEST],
];

/** Returns undefined if the range is invalid, empty, or not in the past. */
export function periodOf({ since, until }: Range, now: Millis): Period | undefined {
  const [from, to] = [momentOf(since, now), until === '' ? now : momentOf(until, now)];
  if (from === undefined || to === undefined || from < 0 || from >= Math.min(to, now)) return undefined;
  return { from, to: Math.min(to, now) };
}

/**
 * A period that reaches the present becomes a range that follows the current time. A period that would reach into the
 * future is shifted back.
 */
export function rangeOf({ from, to }: Period, now: Millis): Range {
  const span = Math.min(LONGEST, Math.max(SHORTEST, to - from));
  const end = Math.max(to, (from + to + span) / 2);
  if (end < now - span / 100) return { since: secondOf(end - span), until: secondOf(end) };
  const [since] = SPANS.find(([, length]) => length === span) ?? [
    span < 10 * MINUTE ? `${Math.round(span / 1000)}s` : `${Math.round(span / MINUTE)}m`,
  ];
  return { since, until: '' };
}

const secondOf = (at: Millis): string => rfc3339(Math.round(at / 1000) * 1000).replace('.000', '');

/** Shifts the period by a fraction of its length. */
export const moved = ({ from, to }: Period, share: number): Period => ({
  from: from + share * (to - from),
  to: to + share * (to - from),
});

/** Scales the period by `factor`. The time at `fraction` of its length stays in place. */
export function scaled(period: Period, factor: number, share: number): Period {
  const fixed = timeAt(period, share);
  return { from: fixed - factor * (fixed - period.from), to: fixed + factor * (period.to - fixed) };
}

/** Returns the position of a time within the period: 0 at its start, 1 at its end. */
export const shareOf = ({ from, to }: Period, at: Millis): number => (at - from) / (to - from);
export const timeAt = ({ from, to }: Period, share: number): Millis => from + share * (to - from);

const STEPS: readonly Millis[] = [
  ...[2, 5, 10, 15, 30].map((seconds) => seconds * 1000),
  ...[1, 2, 5, 10, 15, 30].map((minutes) => minutes * MINUTE),
  ...[1, 2, 3, 6, 12].map((hours) => hours * HOUR),
  ...[1, 2, 4, 7, 14, 28].map((days) => days * DAY),
];

export interface Tick {
  at: Millis;
  text: string;
}

/** Returns at most `maxTicks` round times in the browser's time zone. Midnight is labelled with its date. */
export function ticksOf({ from, to }: Period, most: number): Tick[] {
  const least = (to - from) / most;
  const step = STEPS.find((each) => each > least) ?? Math.ceil(least / DAY + 1) * DAY;
  const behind = (at: Millis): Millis => new Date(at).getTimezoneOffset() * MINUTE;
  const ticks: Tick[] = [];
  for (let local = Math.ceil((from - behind(from)) / step) * step; local <= to - behind(to); local += step) {
    const at = local + behind(local + behind(local));
    if (at === ticks.at(-1)?.at) continue; // daylight saving time skips this hour
    ticks.push({ at, text: (local % DAY === 0 ? dateText : step < MINUTE ? secondText : minuteText)(at) });
  }
  return ticks;
}

/** The time interval that an axis shows, and its conversion to and from URL parameters. Pure. */
import { DAY, HOUR, MINUTE, formatRfc3339, type Millis } from '../../../lib/clock.js';
import { parsePointInTime } from '../../../lib/moment.js';
import { formatShortDate, formatClockMinutes, formatClockSeconds } from '../story/times.js';

export interface AxisPeriod {
  from: Millis;
  to: Millis;
}

/**
 * Each value is a time, or a duration before now such as "6h". If `until` is "", the range follows the current time.
 */
export type RangeParams = { since: string; until: string };

const PERIOD_MIN_MS: Millis = 10_000;
/** No history is kept longer than this. */
const PERIOD_MAX_MS: Millis = 90 * DAY;

export const RANGE_PRESETS: readonly (readonly [since: string, span: Millis])[] = [
  ['15m', 15 * MINUTE],
  ['1h', HOUR],
  ['6h', 6 * HOUR],
  ['24h', DAY],
  ['7d', 7 * DAY],
  ['30d', 30 * DAY],
  ['90d', PERIOD_MAX_MS],
];

/** Returns undefined if the range is invalid, empty, or not in the past. */
export function resolvePeriod({ since, until }: RangeParams, now: Millis): AxisPeriod | undefined {
  const [from, to] = [parsePointInTime(since, now), until === '' ? now : parsePointInTime(until, now)];
  if (from === undefined || to === undefined || from < 0 || from >= Math.min(to, now)) return undefined;
  return { from, to: Math.min(to, now) };
}

/**
 * A period that reaches the present becomes a range that follows the current time. A period that would reach into the
 * future is shifted back.
 */
export function toRangeParams({ from, to }: AxisPeriod, now: Millis): RangeParams {
  const duration = Math.min(PERIOD_MAX_MS, Math.max(PERIOD_MIN_MS, to - from));
  const end = Math.max(to, (from + to + duration) / 2);
  if (end < now - duration / 100) return { since: formatToSecond(end - duration), until: formatToSecond(end) };
  const [since] = RANGE_PRESETS.find(([, length]) => length === duration) ?? [
    duration < 10 * MINUTE ? `${Math.round(duration / 1000)}s` : `${Math.round(duration / MINUTE)}m`,
  ];
  return { since, until: '' };
}

const formatToSecond = (at: Millis): string => formatRfc3339(Math.round(at / 1000) * 1000).replace('.000', '');

/** Shifts the period by a fraction of its length. */
export const shiftPeriod = ({ from, to }: AxisPeriod, fraction: number): AxisPeriod => ({
  from: from + fraction * (to - from),
  to: to + fraction * (to - from),
});

/** Scales the period by `factor`. The time at `fraction` of its length stays in place. */
export function zoomPeriod(period: AxisPeriod, factor: number, fraction: number): AxisPeriod {
  const pivot = toTime(period, fraction);
  return { from: pivot - factor * (pivot - period.from), to: pivot + factor * (period.to - pivot) };
}

/** Returns the position of a time within the period: 0 at its start, 1 at its end. */
export const toFraction = ({ from, to }: AxisPeriod, at: Millis): number => (at - from) / (to - from);
export const toTime = ({ from, to }: AxisPeriod, fraction: number): Millis => from + fraction * (to - from);

const TICK_STEPS: readonly Millis[] = [
  ...[2, 5, 10, 15, 30].map((seconds) => seconds * 1000),
  ...[1, 2, 5, 10, 15, 30].map((minutes) => minutes * MINUTE),
  ...[1, 2, 3, 6, 12].map((hours) => hours * HOUR),
  ...[1, 2, 4, 7, 14, 28].map((days) => days * DAY),
];

export interface AxisTick {
  at: Millis;
  text: string;
}

/** Returns at most `maxTicks` round times in the browser's time zone. Midnight is labelled with its date. */
export function computeTicks({ from, to }: AxisPeriod, maxTicks: number): AxisTick[] {
  const minStep = (to - from) / maxTicks;
  const step = TICK_STEPS.find((candidate) => candidate > minStep) ?? Math.ceil(minStep / DAY + 1) * DAY;
  const getZoneOffset = (at: Millis): Millis => new Date(at).getTimezoneOffset() * MINUTE;
  const ticks: AxisTick[] = [];
  for (
    let local = Math.ceil((from - getZoneOffset(from)) / step) * step;
    local <= to - getZoneOffset(to);
    local += step
  ) {
    const at = local + getZoneOffset(local + getZoneOffset(local));
    if (at === ticks.at(-1)?.at) continue; // daylight saving time skips this hour
    ticks.push({
      at,
      text: (local % DAY === 0 ? formatShortDate : step < MINUTE ? formatClockSeconds : formatClockMinutes)(at),
    });
  }
  return ticks;
}

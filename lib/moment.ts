/** Points in time as users write them, in flags and in the page's address. */
import { DAY, parseTime, type Millis } from './clock.js';
import { parseDuration } from './units.js';

export const MOMENT_FORMS = 'a time such as 2026-01-02T15:04:05Z, or a duration such as 10m or 1h30m before now';

/** Parses a time, seconds since 1970 as in Docker, or a duration before now. Returns undefined for invalid text. */
export function momentOf(text: string, now: Millis): Millis | undefined {
  const at = new Date(unchecked(text, now)).getTime(); // NaN beyond the calendar, too
  return Number.isNaN(at) ? undefined : at;
}

function unchecked(text: string, now: Millis): Millis {
  if (/^\d{4}-/.test(text)) return parseWrittenTime(text);
  if (/^\d+(\.\d+)?$/.test(text)) return Number(text) * 1000;
  return now - (spanOf(text) ?? NaN);
}

/** Parses a duration that may begin with days, and is not negative. Returns undefined for invalid text. */
export function spanOf(text: string): Millis | undefined {
  const [, days, rest = text] = /^(\d+)d(.*)$/.exec(text) ?? []; // Go's durations have no days
  const nanos = days !== undefined && rest === '' ? 0 : parseDuration(rest);
  return nanos !== undefined && nanos >= 0 ? Number(days ?? 0) * DAY + nanos / 1e6 : undefined;
}

/** Like `parseTime`, but NaN for a day that its month does not have. `Date` takes February 31 for a day in March. */
export function parseWrittenTime(text: string): Millis {
  const [, year, month, day] = (/^(\d{4})-(\d\d?)-(\d\d?)/.exec(text) ?? []).map(Number);
  const isReal = !year || !month || new Date(Date.UTC(year, month - 1, day)).getUTCDate() === day;
  return isReal ? parseTime(text) : NaN;
}

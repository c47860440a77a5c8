/**
 * Parses points in time as users write them, in flags and in the web UI's URLs. A `TimeZone` is a function that returns
 * the zone's offset from UTC at an instant.
 */
import { DAY, parseTime, type Millis } from './clock.js';
import { listInstantsAtLocalTime, localTimeZone, findInstantReachingLocalTime, type TimeZone } from './time-zone.js';
import { parseDuration } from './units.js';

export const POINT_IN_TIME_FORMS =
  'a time such as 22:00, "yesterday 22:00" or 2026-01-02T15:04:05Z, or a duration such as 10m, 2h or 3d before now';

/** As Unix seconds, these would be in 1970. A user who types 23.00, 2027 or 20261230 means something else. */
const MISTYPED_PATTERN = /^(\d\d?\.\d\d|\d{4}|\d{8})$/;
/** A UTC offset without minutes, as databases print it: "14:05:00.25+01". */
const HOUR_OFFSET_PATTERN = /:[\d.]+[+-]\d\d$/;
const SPELLED_UNIT_PATTERN = /\s*(second|minute|hour|day)s?$/;
const TIME_OF_DAY = /^([01]?\d|2[0-3]):([0-5]\d)(?::([0-5]\d))?$/;

/**
 * Parses a time, seconds since 1970 as in Docker, or a duration before now. Returns undefined for invalid text. "today"
 * and "yesterday" begin at midnight in `timeZone`, and a time of day without a date means its most recent occurrence in
 * that zone.
 */
export function parsePointInTime(text: string, now: Millis, timeZone: TimeZone = localTimeZone): Millis | undefined {
  const at = new Date(parsePointInTimeOrNaN(text.trim(), now, timeZone)).getTime(); // also NaN if out of range
  return Number.isNaN(at) ? undefined : at;
}

export const isTimeOfDay = (text: string): boolean => TIME_OF_DAY.test(text.trim());

function parsePointInTimeOrNaN(text: string, now: Millis, timeZone: TimeZone): Millis {
  if (/^\d{4}-/.test(text)) return parseWrittenTime(text.replace(HOUR_OFFSET_PATTERN, '$&:00'));
  if (/^\d+(\.\d+)?$/.test(text)) return MISTYPED_PATTERN.test(text) ? NaN : Number(text) * 1000;
  const lowerCased = text.toLowerCase();
  if (lowerCased === 'now') return now;
  /** Today's midnight in local time, encoded as if it were UTC. */
  const midnight = Math.floor((now + timeZone(now)) / DAY) * DAY;
  if (isTimeOfDay(lowerCased)) return findLastOccurrence(midnight + parseTimeOfDay(lowerCased), now, timeZone);
  const [, day, time = '0:00'] = /^(today|yesterday)(?:\s+(\S+))?$/.exec(lowerCased) ?? [];
  if (day === undefined)
    return (
      now -
      (parseTimeSpan(
        lowerCased.replace(/\s+ago$/, '').replace(SPELLED_UNIT_PATTERN, (_, unit: string) => unit.charAt(0)),
      ) ?? NaN)
    );
  return isTimeOfDay(time)
    ? findInstantReachingLocalTime(timeZone, midnight - (day === 'today' ? 0 : DAY) + parseTimeOfDay(time))
    : NaN;
}

function parseTimeOfDay(time: string): Millis {
  const [hours = 0, minutes = 0, seconds = 0] = time.split(':').map(Number);
  return ((hours * 60 + minutes) * 60 + seconds) * 1000;
}

/**
 * Returns the latest instant, up to `now`, at which the clocks in the time zone showed a time of day. `localTimeToday`
 * is that time of day on today's date, encoded as if it were UTC. With daylight saving, a local time may occur twice,
 * or be skipped.
 */
function findLastOccurrence(localTimeToday: Millis, now: Millis, timeZone: TimeZone): Millis {
  const instants = [localTimeToday - DAY, localTimeToday].flatMap((local) => [
    findInstantReachingLocalTime(timeZone, local),
    ...listInstantsAtLocalTime(timeZone, local),
  ]);
  return Math.max(...instants.filter((at) => at <= now));
}

/** Parses a duration that may begin with days, and is not negative. Returns undefined for invalid text. */
export function parseTimeSpan(text: string): Millis | undefined {
  const [, days, rest = text] = /^(\d+)d(.*)$/.exec(text) ?? []; // Go's durations have no days
  const nanos = days !== undefined && rest === '' ? 0 : parseDuration(rest);
  return nanos !== undefined && nanos >= 0 ? Number(days ?? 0) * DAY + nanos / 1e6 : undefined;
}

/** Like `parseTime`, but NaN for a day that its month does not have. `Date` treats February 31 as a day in March. */
export function parseWrittenTime(text: string): Millis {
  const [, year, month, day] = (/^(\d{4})-(\d\d?)-(\d\d?)/.exec(text) ?? []).map(Number);
  const isValidDay = !year || !month || new Date(Date.UTC(year, month - 1, day)).getUTCDate() === day;
  return isValidDay ? parseTime(text) : NaN;
}

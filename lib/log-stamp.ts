import { parseTime, formatRfc3339, type Millis } from './clock.js';

/** The timestamp of a log line: RFC 3339 in UTC, with exactly nine fractional digits, so that stamps sort as text. */
export type LogStamp = string;

const STAMP_PATTERN = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{9}Z$/;

export const FIRST_STAMP: LogStamp = '1970-01-01T00:00:00.000000000Z';
export const LAST_STAMP: LogStamp = '9999-12-31T23:59:59.999999999Z';

export const isStamp = (text: string): boolean => STAMP_PATTERN.test(text);

export const toLogStamp = (at: Millis): LogStamp => `${formatRfc3339(at).slice(0, -1)}000000Z`;

/** Converts any RFC 3339 time. Returns undefined for other text. */
export function parseLogStamp(time: string): LogStamp | undefined {
  if (STAMP_PATTERN.test(time)) return time;
  const at = /^\d{4}-/.test(time) ? parseTime(time) : NaN;
  if (Number.isNaN(at)) return undefined;
  const fraction = /\.(\d+)/.exec(time)?.[1] ?? '';
  return `${formatRfc3339(at).slice(0, -4)}${fraction.padEnd(9, '0').slice(0, 9)}Z`;
}

/** Returns the stamp one nanosecond later. */
export function incrementLogStamp(stamp: LogStamp): LogStamp {
  const nanos = Number(stamp.slice(20, 29)) + 1;
  if (nanos === 1e9) return toLogStamp(parseTime(`${stamp.slice(0, 19)}Z`) + 1_000);
  return `${stamp.slice(0, 20)}${String(nanos).padStart(9, '0')}Z`;
}

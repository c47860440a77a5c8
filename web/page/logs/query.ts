/** Converts the user's input in the log view to the query that is sent to the nodes. Pure. */
import { formatRfc3339, type Millis } from '../../../lib/clock.js';
import { parsePointInTime, parseTimeSpan } from '../../../lib/moment.js';
import { toLogStamp, parseLogStamp } from '../../../lib/log-stamp.js';
import type { LogQuery, LogSource, LogEntryPosition } from '../../protocol/logs.js';
import type { RangeParams } from '../charts/period.js';

/** `since` and `until` are times in the formats that the `swarm` command accepts. "" means no bound. */
export interface LogInput extends RangeParams, Pick<LogQuery, 'of' | 'ignoresCase'> {
  text: string;
  /** Whether the text is a regular expression. */
  isPattern: boolean;
  /** The time to open the log at. "" for the latest lines. */
  at: string;
}

export interface ParsedLogInput {
  query: LogQuery;
  /** The position at which the view opens. Null: at the latest lines. */
  at: LogEntryPosition | null;
  /** Set if the time range is invalid, and therefore ignored. */
  problem: string | undefined;
}

/**
 * The field `of` selects the log: all output, only stderr, or the HTTP requests. Times become log stamps, which are UTC
 * timestamps that compare as text.
 */
export function parseLogInput(source: LogSource, input: LogInput, now: Millis): ParsedLogInput {
  const { text, isPattern, ignoresCase, of } = input;
  const problem = findRangeError(input, now);
  const toBound = (time: string): string =>
    problem || time === '' ? '' : toLogStamp(parsePointInTime(time, now) ?? now);
  const [since, until] = [toBound(input.since), toBound(input.until)];
  const pattern = isPattern ? text : text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');
  const at = parseLogStamp(input.at);
  const isInRange = at !== undefined && at >= since && (until === '' || at < until);
  return { query: { source, of, pattern, ignoresCase, since, until }, at: isInRange ? at : null, problem };
}

const TIME_MAX = Date.UTC(9999, 0);

export function findRangeError({ since, until }: RangeParams, now: Millis): string | undefined {
  const isValidTime = (text: string): boolean => {
    const at = parsePointInTime(text, now);
    return text === '' || (at !== undefined && at >= 0 && at < TIME_MAX);
  };
  const invalid = [since, until].find((text) => !isValidTime(text));
  if (invalid !== undefined)
    return `"${invalid}" is not a valid time. Use 22:00, yesterday 22:00, 2026-01-31 22:00 or 2h`;
  const isEmpty =
    since !== '' && until !== '' && (parsePointInTime(since, now) ?? 0) >= (parsePointInTime(until, now) ?? 0);
  return isEmpty ? 'The range must begin before it ends' : undefined;
}

/**
 * Converts a valid range to absolute times for the URL, since "22:00" would mean another time tomorrow, or in another
 * time zone. Only a duration up to now, such as "2h", stays relative.
 */
export function normalizeRange({ since, until }: RangeParams, now: Millis): RangeParams {
  if (until === '' && parseTimeSpan(since) !== undefined) return { since, until };
  const toAbsolute = (text: string): string =>
    text && formatRfc3339(parsePointInTime(text, now) ?? now).replace('.000', '');
  return { since: toAbsolute(since), until: toAbsolute(until) };
}

/** Formats a time from the URL as a user would type it: "2026-01-31 22:00:00", in the browser's time zone. */
export function toEditableTime(text: string, now: Millis): string {
  const at = /^\d{4}-/.test(text) ? parsePointInTime(text, now) : undefined;
  if (at === undefined || at < 0 || at >= TIME_MAX) return text;
  const local = at - new Date(at).getTimezoneOffset() * 60_000;
  return formatRfc3339(local).slice(0, 19).replace('T', ' ');
}

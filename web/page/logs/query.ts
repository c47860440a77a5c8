/** Converts the user's input in the log view to the query that is sent to the nodes. Pure. */
import { rfc3339, type Millis } from '../../../lib/clock.js';
import { momentOf, spanOf } from '../../../lib/moment.js';
import { stampAt, stampOf } from '../../../lib/log-stamp.js';
import type { LogQuery, LogSource, Position } from '../../protocol/logs.js';
import type { Range } from '../charts/period.js';

/** `since` and `until` are times in the formats that the `swarm` command accepts. "" means no bound. */
export interface Written extends Range, Pick<LogQuery, 'of' | 'ignoresCase'> {
  text: string;
  /** Whether the text is a regular expression. */
  isPattern: boolean;
  /** The time to open the log at. "" for the latest lines. */
  at: string;
}

export interface Asked {
  query: LogQuery;
  /** The position at which the view opens. Null: at the latest lines. */
  at: Position | null;
  /** Set if the time range is invalid, and therefore ignored. */
  problem: string | undefined;
}

export function askedBy(source: LogSource, written: Written, now: Millis): Asked {
  const { text, isPattern, ignoresCase, of } = written;
  const problem = rangeProblem(written, now);
  const bound = (time: string): string => (problem || time === '' ? '' : stampAt(momentOf(time, now) ?? now));
  const [since, until] = [bound(written.since), bound(written.until)];
  const pattern = isPattern ? text : text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');
  const at = stampOf(written.at);
  const isInside = at !== undefined && at >= since && (until === '' || at < until);
  return { query: { source, of, pattern, ignoresCase, since, until }, at: isInside ? at : null, problem };
}

const LAST_MOMENT = Date.UTC(9999, 0);

export function rangeProblem({ since, until }: Range, now: Millis): string | undefined {
  const isTime = (text: string): boolean => {
    const at = momentOf(text, now);
    return text === '' || (at !== undefined && at >= 0 && at < LAST_MOMENT);
  };
  const wrong = [since, until].find((text) => !isTime(text));
  if (wrong !== undefined) return `"${wrong}" is not a valid time. Use 22:00, yesterday 22:00, 2026-01-31 22:00 or 2h`;
  const isEmpty = since !== '' && until !== '' && (momentOf(since, now) ?? 0) >= (momentOf(until, now) ?? 0);
  return isEmpty ? 'The range must begin before it ends' : undefined;
}

/**
 * Converts a valid range to absolute times for the URL, since "22:00" would mean another time tomorrow, or in another
 * time zone. Only a duration up to now, such as "2h", stays relative.
 */
export function rangeForLink({ since, until }: Range, now: Millis): Range {
  if (until === '' && spanOf(since) !== undefined) return { since, until };
  const fixed = (text: string): string => text && rfc3339(momentOf(text, now) ?? now).replace('.000', '');
  return { since: fixed(since), until: fixed(until) };
}

/** Formats a time from the URL as a user would type it: "2026-01-31 22:00:00", in the browser's time zone. */
export function typedTime(text: string, now: Millis): string {
  const at = /^\d{4}-/.test(text) ? momentOf(text, now) : undefined;
  if (at === undefined || at < 0 || at >= LAST_MOMENT) return text;
  const local = at - new Date(at).getTimezoneOffset() * 60_000;
  return rfc3339(local).slice(0, 19).replace('T', ' ');
}

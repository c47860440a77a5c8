/** Parses times, such as the values of --since and --until, in the same way for all commands. */
import { DAY, formatRfc3339, type Millis } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { isTimeOfDay, POINT_IN_TIME_FORMS, parsePointInTime } from '../../lib/moment.js';
import { localTimeZone, findTimeZone, type TimeZone } from '../../lib/time-zone.js';
import type { Io } from '../app.js';

export const TIMES_HELP = `A time is "22:00" (the last one that has passed), "today", "yesterday", "yesterday 22:00", "2026-01-31 22:00", or a
while ago: "10m", "2h", "3d". These are local. "2026-01-31T22:00:00Z" and a date without a time are in UTC.`;

export const getTimeZone = ({ env }: Pick<Io, 'env'>): TimeZone =>
  (env['TZ'] ? findTimeZone(env['TZ']) : undefined) ?? localTimeZone;

/** `field` is the name of the flag. Throws INVALID_FIELD. */
export function parseTimeFlag(io: Pick<Io, 'env'>, field: string, value: string, now: Millis): Millis {
  const at = parsePointInTime(value, now, getTimeZone(io));
  if (at === undefined) throw swarmError('INVALID_FIELD', { field, value, expected: POINT_IN_TIME_FORMS });
  return at;
}

/** Returns times in RFC 3339, or "" for a flag that is not given. Throws INVALID_FIELD, USAGE. */
export function parsePeriod(
  io: Pick<Io, 'clock' | 'env'>,
  flags: { since?: string; until?: string },
): { since: string; until: string } {
  const now = io.clock.now();
  const since = flags.since === undefined ? undefined : parseTimeFlag(io, '--since', flags.since, now);
  const sinceText = since === undefined ? '' : formatRfc3339(since);
  if (flags.until === undefined) return { since: sinceText, until: '' };
  let until = parseTimeFlag(io, '--until', flags.until, now);
  // A time of day normally means its last occurrence. But at 22:30, "--since 22:00 --until 23:00" means the current
  // hour.
  if (until < (since ?? until) && isTimeOfDay(flags.until))
    until = parseTimeFlag(io, '--until', flags.until, now + DAY);
  if (until < (since ?? until))
    throw swarmError('USAGE', { why: `--since ${flags.since} is later than --until ${flags.until}` });
  return { since: sinceText, until: formatRfc3339(until) };
}

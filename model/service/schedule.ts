/**
 * Cron schedules of jobs. A schedule is a crontab line without the command, in UTC unless it begins with a time zone:
 * "0 3 * * *", "CRON_TZ=Europe/Vienna 0 3 * * 1-5", "@daily".
 *
 * Daylight saving changes are handled as in Vixie cron. A schedule whose hour is "*", or whose minute begins with "*",
 * is an interval: it is due whenever the local time matches. Any other schedule has fixed times, each of which is due
 * once: when the local time first reaches it, or jumps over it. The cron library only finds matching dates and times,
 * since its own daylight saving rule treats some fixed times as intervals. A `TimeZone` is a function that returns the
 * zone's UTC offset at an instant.
 */
import { Cron } from 'croner';
import { DAY, parseTime, formatRfc3339, type Millis } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import {
  listInstantsAtLocalTime,
  findInstantReachingLocalTime,
  findTimeZone,
  type TimeZone,
} from '../../lib/time-zone.js';
import type { ScheduleStatus } from '../../proto/gen/swarm/v1/ScheduleStatus.js';

const SCHEDULE_PATTERN = /^\s*(?:(?:CRON_)?TZ=(?<zone>\S+)\s+)?(?<times>@\w+|\S+(?:\s+\S+){4})\s*$/i;
const NAMED_SCHEDULES: Readonly<Record<string, string>> = {
  '@yearly': '0 0 1 1 *',
  '@annually': '0 0 1 1 *',
  '@monthly': '0 0 1 * *',
  '@weekly': '0 0 * * 0',
  '@daily': '0 0 * * *',
  '@midnight': '0 0 * * *',
  '@hourly': '0 * * * *',
};
const FIELDS = [
  'minute (0-59)',
  'hour (0-23)',
  'day of the month (1-31)',
  'month (1-12 or jan-dec)',
  'day of the week (0-7 or sun-sat)',
];
/**
 * One token of a field, such as the text between two commas. Without this check, the cron library would also find names
 * of days and months inside longer words.
 */
const TOKEN_PATTERN = /^(\*|\d+w?|[a-z]{3}l?|\d?lw?)$/i;

/** The schedule of a job that is paused. */
const NEVER = /^\s*@never\s*$/i;

/** After this time, the days of the week fall on the same dates again. */
const CALENDAR_CYCLE: Millis = 28 * 366 * DAY;

/**
 * Returns the next time of a schedule, regardless of time zones. The argument and the result are local times, encoded
 * as if they were UTC.
 */
type Calendar = (after: Millis) => Millis;

/**
 * Returns the first scheduled time after `after`. Returns Infinity for "@never", or if daylight saving changes skip all
 * scheduled times. Throws INVALID_FIELD if `schedule` is malformed.
 */
export function computeNextScheduledTime(schedule: string, after: Millis): Millis {
  if (NEVER.test(schedule)) return Infinity;
  const { zone: name = 'UTC', times = '' } = SCHEDULE_PATTERN.exec(schedule)?.groups ?? {};
  const fields = (NAMED_SCHEDULES[times.toLowerCase()] ?? times).replaceAll('?', '*').split(/\s+/);
  if (fields.length !== FIELDS.length)
    throw createScheduleError(schedule, 'write five fields as in a crontab, such as "0 3 * * *"');
  const zone = findTimeZone(name);
  if (!zone) throw createScheduleError(schedule, `"${name}" is not a time zone such as Europe/Vienna`);
  const [minute = '', hour = ''] = fields;
  const isInterval = minute.startsWith('*') || hour === '*' || hour === '*/1';
  return (isInterval ? findNextIntervalTime : findNextFixedTime)(createCalendar(schedule, fields), zone, after);
}

/**
 * Describes the next run of a scheduled job, as the rest of a sentence that begins with the job's name. `settled` is
 * the time up to which all scheduled runs have been handled.
 */
export function describeNextRun({ schedule, settled }: Pick<ScheduleStatus, 'schedule' | 'settled'>): string {
  if (NEVER.test(schedule)) return 'is paused: its schedule is "@never"';
  const next = computeNextScheduledTime(schedule, parseTime(settled));
  return next === Infinity ? 'never runs: the clocks skip all its times' : `runs next at ${formatRfc3339(next)}`;
}

function findNextFixedTime(calendar: Calendar, zone: TimeZone, after: Millis): Millis {
  for (let local = calendar(after + zone(after)); ; local = calendar(local)) {
    const at = findInstantReachingLocalTime(zone, local);
    if (at > after) return at;
  }
}

function findNextIntervalTime(calendar: Calendar, zone: TimeZone, after: Millis): Millis {
  const findFirstWithOffset = (offset: Millis): Millis => {
    for (let local = calendar(after + offset); local < after + CALENDAR_CYCLE; local = calendar(local)) {
      const at = listInstantsAtLocalTime(zone, local).find((moment) => moment > after);
      if (at !== undefined) return at;
    }
    return Infinity;
  };
  // If the clocks are about to be set back, local times that have already passed occur again.
  const [currentOffset, upcomingOffset] = [zone(after), zone(after + DAY)];
  return Math.min(
    findFirstWithOffset(currentOffset),
    upcomingOffset < currentOffset ? findFirstWithOffset(upcomingOffset) : Infinity,
  );
}

function createCalendar(schedule: string, fields: readonly string[]): Calendar {
  const cron = parseCron(fields);
  if (!cron) {
    const invalidIndex = fields.findIndex(
      (field, i) => !parseCron(FIELDS.map((_, other) => (other === i ? field : '*'))),
    );
    throw createScheduleError(schedule, `"${fields[invalidIndex]}" is not a ${FIELDS[invalidIndex]}`);
  }
  return (after) => {
    const next = cron.nextRun(new Date(after));
    if (!next) throw createScheduleError(schedule, 'such a time never comes');
    return next.getTime();
  };
}

/** Returns undefined if a field is invalid. */
function parseCron(fields: readonly string[]): Cron | undefined {
  if (!fields.every((field) => field.split(/[-,/#]/).every((token) => TOKEN_PATTERN.test(token)))) return undefined;
  // As in a crontab, a day must match only one of day-of-month and day-of-week, unless one of them begins with "*".
  const domAndDow = [fields[2], fields[4]].some((field) => field?.startsWith('*'));
  try {
    return new Cron(fields.join(' '), { utcOffset: 0, mode: '5-part', paused: true, domAndDow });
  } catch {
    return undefined;
  }
}

const createScheduleError = (value: string, expected: string): Error =>
  swarmError('INVALID_FIELD', { field: 'schedule', value: value.slice(0, 200), expected });

/**
 * Computes when the cron schedule of a job or of an automatic image update is due. The leader stores in
 * `status.settled` the time up to which it has handled the schedule. Pure.
 */
import { HOUR, parseTime, formatRfc3339, type Millis } from '../../../lib/clock.js';
import { computeNextScheduledTime } from '../../../model/service/schedule.js';
import type { ScheduleStatus } from '../../../proto/gen/swarm/v1/ScheduleStatus.js';

/**
 * How late a run may start. A backup or an update may be a little late, but must not run in the middle of the next day.
 */
const LATENESS_MAX: Millis = HOUR;
/** The longest wait between two checks of a schedule, since the system clock may be changed during the wait. */
export const SCHEDULE_RECHECK_INTERVAL: Millis = 600_000;

/**
 * Returns the time up to which the schedule has been handled. Returns undefined if no leader has processed this
 * schedule yet, or only a leader whose clock was more than an hour ahead.
 */
export function findSettledTime(
  status: Pick<ScheduleStatus, 'schedule' | 'settled'> | null,
  schedule: string,
  now: Millis,
): Millis | undefined {
  const handledUntil = status?.schedule === schedule ? parseTime(status.settled) : Infinity;
  return handledUntil <= now + LATENESS_MAX ? handledUntil : undefined;
}

/**
 * Returns what the schedule requires after the time `handledUntil`:
 * - `lookAgain`: no run is due; check again at this time.
 * - `due`: the latest scheduled time that has passed.
 * If both are undefined, runs were due, but it is too late to start any of them.
 */
export function computeNextDue(
  schedule: string,
  handledUntil: Millis,
  now: Millis,
): { lookAgain?: Millis; due?: Millis } {
  const next = computeNextScheduledTime(schedule, handledUntil);
  if (next > now) return { lookAgain: Math.min(next, now + SCHEDULE_RECHECK_INTERVAL) };
  const due = findLastScheduledTime(schedule, Math.max(handledUntil, now - LATENESS_MAX - 1), now);
  return due === undefined ? {} : { due };
}

/** Bounds of the retry delay. Whatever blocks an update may disappear within a minute, or take longer. */
const RETRY_DELAY_MIN: Millis = 60_000;
const RETRY_DELAY_MAX: Millis = 600_000;

/**
 * Returns when to retry an automatic update that was due at `dueAt` and could not begin. The delay grows with each
 * retry. Returns "" if the retry would be too late, or not before the next scheduled time.
 */
export function computeUpdateRetryTime(schedule: string, dueAt: Millis, now: Millis): string {
  const at = now + Math.min(Math.max(now - dueAt, RETRY_DELAY_MIN), RETRY_DELAY_MAX);
  return isTooLate(dueAt, at) || at >= computeNextScheduledTime(schedule, dueAt) ? '' : formatRfc3339(at);
}

export const isTooLate = (due: Millis, now: Millis): boolean => now > due + LATENESS_MAX;

/** Returns the last scheduled time after `after` and up to `until`. */
function findLastScheduledTime(schedule: string, after: Millis, until: Millis): Millis | undefined {
  let last: Millis | undefined;
  for (
    let time = computeNextScheduledTime(schedule, after);
    time <= until;
    time = computeNextScheduledTime(schedule, time)
  )
    last = time;
  return last;
}

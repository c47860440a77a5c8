import type { Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { computeNextScheduledTime } from '../service/schedule.js';

/**
 * Whether the first two backups after the time `after` are at most `backup_frequent_ms` apart. The default gives an
 * answer that does not change over the day. `schedule` is "" for backups on request.
 */
export function isFrequentSchedule(schedule: string, after: Millis = 0): boolean {
  const first = schedule === '' ? Infinity : computeNextScheduledTime(schedule, after);
  return first !== Infinity && computeNextScheduledTime(schedule, first) - first <= limits.backup_frequent_ms;
}

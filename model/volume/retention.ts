/** Decides which backups stay if the user has not set `keep`. */
import { makeBackupRetention } from '../../proto/blank.js';
import type { BackupRetention } from '../../proto/types.js';
import { isFrequentSchedule } from './frequent-schedule.js';

type Counts = Partial<BackupRetention>;

/** Without these, a mistake that is noticed after three frequent backups would cost up to a day of writes. */
const FREQUENT_COUNTS: Counts = { last: 12, hourly: 24 };

/** Returns `counts`, with more of the latest backups if the schedule is frequent. */
export const buildDefaultRetention = (counts: Counts, schedule: string): BackupRetention =>
  makeBackupRetention({ ...counts, ...(isFrequentSchedule(schedule) && FREQUENT_COUNTS) });

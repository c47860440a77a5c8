/**
 * Evaluates the restore tests of a volume: trial restores that check a backup, and then discard the data. In a volume's
 * backup status, `test_turn` is when the last scheduled test began, and `untested_since` is the time of the first
 * scheduled test since the last one that passed. Both are "" if there is no such test.
 */
import { parseTime, formatRfc3339, type Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import type { Volume, VolumeOperation } from '../../proto/types.js';
import { computeNextScheduledTime } from '../service/schedule.js';

export const isScheduledTest = ({ kind, automatic }: VolumeOperation): boolean => kind === 'test' && automatic;

export interface RestoreTestProblem {
  kind: 'test failed' | 'test overdue';
  text: string;
}

export function findRestoreTestProblem(volume: Volume, now: Millis): RestoreTestProblem | undefined {
  const { policy, operation, history, backup_status: status } = volume;
  if (!policy.backup) return undefined;
  if (status.test_failure !== '')
    return { kind: 'test failed', text: `the last test of a restore has failed: ${status.test_failure}` };
  if (!policy.backup.test_schedule) return undefined;
  const due = status.untested_since === '' ? computeNextTestTime(volume) : parseTime(status.untested_since);
  if (now <= due + limits.restore_test_overdue_ms) return undefined;
  // A test that began in time is not overdue, however long it takes. A test that began late does not clear the problem.
  if (operation?.kind === 'test' && parseTime(operation.requested_at) <= due + limits.restore_test_overdue_ms)
    return undefined;
  const last = history.findLast(isScheduledTest);
  const cancellationNote = last?.state === 'cancelled' ? `. The last try was cancelled: ${last.message}` : '';
  return {
    kind: 'test overdue',
    text: `the test of a restore that was due at ${formatRfc3339(due)} has not been made${cancellationNote}`,
  };
}

/**
 * Returns the time of the next scheduled test. Returns Infinity if there is no schedule, or the first test is still
 * waiting for a backup.
 */
export function computeNextTestTime({ policy, backup_status: { test_turn } }: Volume): Millis {
  const schedule = policy.backup?.test_schedule;
  return schedule && test_turn !== '' ? computeNextScheduledTime(schedule, parseTime(test_turn)) : Infinity;
}

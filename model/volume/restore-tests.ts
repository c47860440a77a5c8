/** What the tests of a volume's restore have shown. */
import { parseTime, rfc3339, type Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import type { Volume, VolumeOperation } from '../../proto/types.js';
import { nextTime } from '../service/schedule.js';

export const isScheduledTest = ({ kind, automatic }: VolumeOperation): boolean => kind === 'test' && automatic;

export interface TestProblem {
  kind: 'test failed' | 'test overdue';
  text: string;
}

export function testProblem(volume: Volume, now: Millis): TestProblem | undefined {
  const { policy, operation, history, backup_status: status } = volume;
  if (!policy.backup) return undefined;
  if (status.test_failure !== '')
    return { kind: 'test failed', text: `the last test of a restore has failed: ${status.test_failure}` };
  if (!policy.backup.test_schedule) return undefined;
  const due = status.untested_since === '' ? nextTestAt(volume) : parseTime(status.untested_since);
  if (now <= due + limits.restore_test_overdue_ms) return undefined;
  // A test that has just begun must not end the problem, and one that takes long must not cause it.
  if (operation?.kind === 'test' && parseTime(operation.requested_at) <= due + limits.restore_test_overdue_ms)
    return undefined;
  const last = history.findLast(isScheduledTest);
  const why = last?.state === 'cancelled' ? `. The last try was cancelled: ${last.message}` : '';
  return {
    kind: 'test overdue',
    text: `the test of a restore that was due at ${rfc3339(due)} has not been made${why}`,
  };
}

/** Returns the next time of the schedule. Infinity: there is none, or the first test still waits for a backup. */
export function nextTestAt({ policy, backup_status: { test_turn } }: Volume): Millis {
  const schedule = policy.backup?.test_schedule;
  return schedule && test_turn !== '' ? nextTime(schedule, parseTime(test_turn)) : Infinity;
}

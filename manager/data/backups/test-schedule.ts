/**
 * Decides when a volume's scheduled restore test begins, and when it is cancelled in favor of a backup. A restore test
 * checks that the volume's backup can really be restored. Pure.
 *
 * In the volume's `backup_status`, `test_turn` is when the last scheduled test began, and `untested_since` is "" unless
 * a scheduled test has yet to pass. `volumeAllows` says whether the volume's current operation lets another kind of
 * operation start.
 */
import { parseTime, formatRfc3339, type Millis } from '../../../lib/clock.js';
import { formatWait } from '../../../lib/format.js';
import { limits } from '../../../lib/limits.js';
import { isBeingBackedUp } from '../../../model/volume/activity.js';
import { volumeAllows, buildPreemptedResult } from '../../../model/volume/arbiter.js';
import { isScheduledTest } from '../../../model/volume/restore-tests.js';
import { makeBackupChoice } from '../../../proto/blank.js';
import type { Volume, VolumeOperation } from '../../../proto/types.js';
import type { ReconcileContext } from '../../rules/tasks/plan.js';
import { computeWaitEnd } from '../../rules/tasks/wait.js';
import { withOperationEnded, withOperation } from '../../rules/volumes/operation.js';
import type { StoreView } from '../../store/types.js';
import { resolveRepository } from './choice.js';
import { isNodeUp } from './nodes.js';
import { isNewRepository, withBackupStatus } from './repository.js';
import { decideScheduledBackup, BLOCKED_POLL_INTERVAL, computeNextRunTime, computeWaitDuration } from './schedule.js';

type ScheduleDecision = ReturnType<typeof decideScheduledBackup>;

export const hasTestSchedule = ({ in_use, policy }: Volume): boolean => in_use && Boolean(policy.backup?.test_schedule);

/**
 * Returns the updated volume (`next`), or how long to `wait`, or `{}` if there is nothing to do. It is called for a
 * volume that has no backup due. The first test follows the first good backup.
 */
export function decideScheduledTest(context: ReconcileContext, volume: Volume): ScheduleDecision {
  const { view, now, newId } = context;
  const { operation, policy, node_id, backup_status: status } = volume;
  if (operation && isScheduledTest(operation)) return cancelTestForBackup(context, volume, operation);
  if (!volumeAllows(view, volume, 'scheduled test')) return {};
  if (!policy.backup || !hasTestSchedule(volume) || !hasGoodBackup(view, volume)) return {};
  const runAt = computeNextRunTime(policy.backup.test_schedule, status.test_turn, now) ?? now;
  const due = Math.min(runAt, computeTestRetryTime(volume, now));
  if (due > now) return { wait: computeWaitDuration(due, now) };
  // The test stays due until the volume's node is up, and the managers have finished asking the nodes which of them
  // have the volume (`survey`).
  if (!isNodeUp(view, node_id) || volume.survey !== 'done') return {};
  if (!hasTestCapacity(view, node_id)) return { wait: BLOCKED_POLL_INTERVAL };
  const test_turn = runAt <= now ? formatRfc3339(now) : status.test_turn;
  const withTestRecorded = withBackupStatus(volume, { test_turn, untested_since: status.untested_since || test_turn });
  return {
    next: withOperation(context, withTestRecorded, 'scheduled test', {
      id: newId(),
      kind: 'test',
      automatic: true,
      node_id,
    }),
  };
}

/**
 * Whether there is a backup to test. A backup does not count if the volume has since been given another backup target.
 * If a database's WAL archive lacks its base backup, that backup must be made first. An empty `makeBackupChoice()`
 * selects the volume's default repository.
 */
function hasGoodBackup(view: StoreView, volume: Volume): boolean {
  const { policy, backup_status: status } = volume;
  if (status.archive?.has_base === false) return false;
  if (status.last_snapshot === '' || !view.backupTargets.byName(policy.backup?.target ?? '')) return false;
  return !isNewRepository(status, resolveRepository(view, volume, makeBackupChoice()));
}

/** Returns when to retry the test of the last scheduled run, or Infinity for never. */
function computeTestRetryTime({ history, backup_status: status }: Volume, now: Millis): Millis {
  const attempts = history.filter((past) => isScheduledTest(past) && past.requested_at >= status.test_turn);
  const last = attempts.at(-1);
  const backoff = limits.restore_test_retry_ms[attempts.length - 1];
  if (!last || status.untested_since === '' || backoff === undefined) return Infinity;
  return computeWaitEnd(parseTime(last.ended_at), backoff, now);
}

/** A node runs one test at a time, since each takes as much disk and memory as the service does. */
function hasTestCapacity(view: StoreView, nodeId: string): boolean {
  const running = [...view.volumes.values()].flatMap(({ operation }) =>
    operation && isScheduledTest(operation) ? [operation.node_id] : [],
  );
  return running.length < limits.volume_operations_max && !running.includes(nodeId);
}

/**
 * Cancels a test that keeps a due backup from starting, but only after the test has run for
 * `restore_test_undisturbed_ms`. 'urgent backup' is the priority of a backup that may preempt a test.
 */
function cancelTestForBackup(
  context: ReconcileContext,
  volume: Volume,
  { requested_at }: VolumeOperation,
): ScheduleDecision {
  const { now } = context;
  const guaranteedMs = limits.restore_test_undisturbed_ms;
  const until = computeWaitEnd(parseTime(requested_at), guaranteedMs, now);
  if (until > now) return { wait: computeWaitDuration(until, now) };
  const { next, wait } = decideScheduledBackup(context, volume, 'urgent backup');
  if (!next || !isBeingBackedUp(next)) return { wait };
  const { state, message } = buildPreemptedResult('urgent backup');
  return {
    next: withOperationEnded(
      volume,
      { state, message: `${message}, since it took more than ${formatWait(guaranteedMs)}` },
      now,
    ),
  };
}

/** Decides when a scheduled restore test begins, and when it is cancelled in favor of a backup. Pure. */
import { parseTime, rfc3339, type Millis } from '../../../lib/clock.js';
import { formatWait } from '../../../lib/format.js';
import { limits } from '../../../lib/limits.js';
import { isBeingBackedUp } from '../../../model/volume/activity.js';
import { admits, preemptedBy } from '../../../model/volume/arbiter.js';
import { isScheduledTest } from '../../../model/volume/restore-tests.js';
import { makeBackupChoice } from '../../../proto/blank.js';
import type { Volume, VolumeOperation } from '../../../proto/types.js';
import type { Context } from '../../rules/tasks/plan.js';
import { waitsUntil } from '../../rules/tasks/wait.js';
import { ended, withOperation } from '../../rules/volumes/operation.js';
import type { StoreView } from '../../store/types.js';
import { repositoryOf } from './choice.js';
import { isUp } from './nodes.js';
import { isNew, withStatus } from './repository.js';
import { followSchedule, LOOK_SOON, nextRunAt, waitFor } from './schedule.js';

type Step = ReturnType<typeof followSchedule>;

export const hasTests = ({ in_use, policy }: Volume): boolean => in_use && Boolean(policy.backup?.test_schedule);

/**
 * Like `decideScheduledBackup`, for the tests of a volume that has no backup due. The first test follows the first good
 * backup.
 */
export function followTests(context: Context, volume: Volume): Step {
  const { view, now, newId } = context;
  const { operation, policy, node_id, backup_status: status } = volume;
  if (operation && isScheduledTest(operation)) return giveWay(context, volume, operation);
  if (!admits(view, volume, 'scheduled test')) return {};
  if (!policy.backup || !hasTests(volume) || !hasGoodBackup(view, volume)) return {};
  const runAt = nextRunAt(policy.backup.test_schedule, status.test_turn, now) ?? now;
  const due = Math.min(runAt, retryAt(volume, now));
  if (due > now) return { wait: waitFor(due, now) };
  // The run stays due until the node is back.
  if (!isUp(view, node_id) || volume.survey !== 'done') return {};
  if (!hasRoom(view, node_id)) return { wait: LOOK_SOON };
  const test_turn = runAt <= now ? rfc3339(now) : status.test_turn;
  const handled = withStatus(volume, { test_turn, untested_since: status.untested_since || test_turn });
  return {
    next: withOperation(context, handled, 'scheduled test', { id: newId(), kind: 'test', automatic: true, node_id }),
  };
}

/** A good backup in an earlier target does not count. A WAL archive that lacks its base backup must get that first. */
function hasGoodBackup(view: StoreView, volume: Volume): boolean {
  const { policy, backup_status: status } = volume;
  if (status.archive?.has_base === false) return false;
  if (status.last_snapshot === '' || !view.backupTargets.byName(policy.backup?.target ?? '')) return false;
  return !isNew(status, repositoryOf(view, volume, makeBackupChoice()));
}

/** Returns when to retry the test of the last scheduled run, or Infinity for never. */
function retryAt({ history, backup_status: status }: Volume, now: Millis): Millis {
  const tries = history.filter((past) => isScheduledTest(past) && past.requested_at >= status.test_turn);
  const last = tries.at(-1);
  const pause = limits.restore_test_retry_ms[tries.length - 1];
  if (!last || status.untested_since === '' || pause === undefined) return Infinity;
  return waitsUntil(parseTime(last.ended_at), pause, now);
}

/** A node runs one test at a time, since each takes as much disk and memory as the service does. */
function hasRoom(view: StoreView, nodeId: string): boolean {
  const running = [...view.volumes.values()].flatMap(({ operation }) =>
    operation && isScheduledTest(operation) ? [operation.node_id] : [],
  );
  return running.length < limits.volume_operations_max && !running.includes(nodeId);
}

function giveWay(context: Context, volume: Volume, { requested_at }: VolumeOperation): Step {
  const { now } = context;
  const ms = limits.restore_test_undisturbed_ms;
  const until = waitsUntil(parseTime(requested_at), ms, now);
  if (until > now) return { wait: waitFor(until, now) };
  const { next, wait } = followSchedule(context, volume, 'urgent backup');
  if (!next || !isBeingBackedUp(next)) return { wait };
  const { state, message } = preemptedBy('urgent backup');
  return { next: ended(volume, { state, message: `${message}, since it took more than ${formatWait(ms)}` }, now) };
}

/**
 * Decides when the scheduled backup of a volume is due. A "run" is one scheduled time of its cron schedule, and
 * `backup_status.last_turn` records when the last run was handled. Pure.
 */
import { nanosToMillis, parseTime, formatRfc3339, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { computeNextScheduledTime } from '../../../model/service/schedule.js';
import { isBeingBackedUp, isInBuiltInSet } from '../../../model/volume/activity.js';
import { volumeAllows } from '../../../model/volume/arbiter.js';
import { getBackupMethod, runsCommands } from '../../../model/volume/methods/table.js';
import type { BackupPolicy, BackupStatus, Volume, VolumeOperation } from '../../../proto/types.js';
import { SCHEDULE_RECHECK_INTERVAL, findSettledTime } from '../../rules/tasks/due-times.js';
import { mayBeConvertingData } from '../../rules/tasks/first-start.js';
import type { ReconcileContext } from '../../rules/tasks/plan.js';
import { wasStoppedWithService, hasTerminated } from '../../rules/tasks/task.js';
import { computeWaitEnd } from '../../rules/tasks/wait.js';
import { withOperation } from '../../rules/volumes/operation.js';
import type { StoreView } from '../../store/types.js';
import { getMaxPause } from './backup-plan.js';
import { listBackupCompanions } from './companions.js';
import { isNodeUp } from './nodes.js';
import { withBackupStatus } from './repository.js';

/** How often a backup that waits for another backup, or for its service, checks whether it may begin. */
export const BLOCKED_POLL_INTERVAL: Millis = 10_000;

/**
 * Returns the first scheduled time that has not been handled. All missed times count as one run, however late.
 * `findSettledTime` returns the time up to which the schedule has been handled. Returns undefined if no leader has
 * processed the schedule yet, or only a leader whose clock was far ahead.
 */
export function computeNextRunTime(schedule: string, lastRunAt: string, now: Millis): Millis | undefined {
  const lastHandledTime =
    lastRunAt === '' ? undefined : findSettledTime({ schedule, settled: lastRunAt }, schedule, now);
  return lastHandledTime === undefined ? undefined : computeNextScheduledTime(schedule, lastHandledTime);
}

/**
 * Returns how long to sleep until the wall-clock time `time`, or undefined if that is Infinity. The duration is capped,
 * since the clock may be changed meanwhile.
 */
export const computeWaitDuration = (time: Millis, now: Millis): Millis | undefined =>
  time === Infinity ? undefined : Math.min(time - now, SCHEDULE_RECHECK_INTERVAL);

export const hasBackupSchedule = ({ in_use, policy }: Volume): boolean => in_use && Boolean(policy.backup?.schedule);

/**
 * Returns the updated volume record (`next`), or how long to `wait` before deciding again. If it returns neither,
 * nothing is due until the cluster's state changes. An 'urgent backup' may also cancel a scheduled restore test. The
 * policy's backup method is the way in which the data is read, and some methods stop the service's tasks for that.
 */
export function decideScheduledBackup(
  context: ReconcileContext,
  volume: Volume,
  request: 'scheduled backup' | 'urgent backup' = 'scheduled backup',
): { next?: Volume; wait?: Millis | undefined } {
  const { view, now, newId } = context;
  const { backup: policy } = volume.policy;
  if (!policy || !hasBackupSchedule(volume) || !volumeAllows(view, volume, request)) return {};
  const runAt = computeNextRunTime(policy.schedule, volume.backup_status.last_turn, now);
  const withRunHandled = withBackupStatus(volume, { last_turn: formatRfc3339(now) });
  if (runAt === undefined) return { next: withRunHandled };
  /** The volume's past operations, without those that were part of a backup or restore of its whole stack. */
  const ownHistory = volume.history.filter(({ stack }) => stack === '');
  const retryAt = computeBackupRetryTime(ownHistory, volume.backup_status, policy, now);
  // A database gets its first base backup with its archive.
  const firstAt =
    volume.has_data && !volume.backup_status.archive
      ? computeFirstBackupTime(volume.history, volume.backup_status)
      : Infinity;
  const due = Math.max(Math.min(runAt, retryAt, firstAt), computeGapEnd(volume.history, now));
  if (due > now) return { wait: computeWaitDuration(due, now) };
  if (!volume.has_data) return runAt <= now ? { next: withRunHandled } : {};
  // The run stays due until the node is back, and the nodes have reported which of them have the volume (`survey`).
  if (!isNodeUp(view, volume.node_id) || volume.survey !== 'done') return {};
  const companions = listBackupCompanions(view, volume);
  const wouldStopReplicas = ({ policy: { backup } }: Volume): boolean =>
    Boolean(backup && getBackupMethod(backup).stopsTasks && isServiceBeingStopped(view, backup.service));
  if (companions.some(isInOwnBackup) || [volume, ...companions].some(wouldStopReplicas))
    return { wait: BLOCKED_POLL_INTERVAL };
  if (awaitsServiceStart(view, volume, policy)) return { wait: BLOCKED_POLL_INTERVAL };
  const service = view.services.byName(policy.service);
  const stopsTasks = [volume, ...companions].some((each) => getBackupMethod(each.policy.backup ?? {}).stopsTasks);
  if (service && mayBeConvertingData(service, context, stopsTasks)) return { wait: BLOCKED_POLL_INTERVAL };
  const input = { id: newId(), kind: 'backup', automatic: true } as const;
  return { next: withOperation(context, runAt <= now ? withRunHandled : volume, request, input) };
}

type BackupAttempt = Pick<VolumeOperation, 'kind' | 'state' | 'automatic' | 'requested_at' | 'ended_at' | 'paused'>;

/** Returns the time before which no scheduled backup begins, since the last one has only just ended. */
export function computeGapEnd(history: readonly BackupAttempt[], now: Millis): Millis {
  const last = history.at(-1);
  return last?.kind === 'backup' && last.automatic
    ? computeWaitEnd(parseTime(last.ended_at), limits.backup_gap_ms, now)
    : now;
}

/**
 * Returns when to make a backup outside the schedule, since none has the present data: backups have just been turned on,
 * or a restore has replaced the data. Infinity if such a backup has been tried.
 */
export function computeFirstBackupTime(
  history: readonly BackupAttempt[],
  { last_good_at, last_turn }: Pick<BackupStatus, 'last_good_at' | 'last_turn'>,
): Millis {
  const last = history.findLast(
    ({ kind, state }) => kind === 'backup' || (kind === 'restore' && state === 'succeeded'),
  );
  if (last?.kind === 'backup' || (!last && last_good_at !== '')) return Infinity;
  return parseTime(last?.ended_at ?? last_turn) + limits.first_backup_delay_ms;
}

/** Returns when to retry the backup of the last scheduled run, or Infinity for never. */
export function computeBackupRetryTime(
  history: readonly BackupAttempt[],
  status: BackupStatus,
  policy: Pick<BackupPolicy, 'max_pause'>,
  now: Millis,
): Millis {
  const attempts = history.filter(({ kind, requested_at }) => kind === 'backup' && requested_at >= status.last_turn);
  const last = attempts.at(-1);
  const wasGivenUp = status.given_up !== '' && status.failure === '';
  const backoff = (wasGivenUp ? limits.backup_round_retry_ms : limits.backup_retry_ms)[attempts.length - 1];
  if (!last?.automatic || last.state !== 'failed' || backoff === undefined) return Infinity;
  // No retry if the backup has paused the service for as long as `max_pause` allows. A retry would exceed that limit
  // too, and stop the service for nothing.
  if (nanosToMillis(last.paused) >= getMaxPause(policy)) return Infinity;
  return computeWaitEnd(parseTime(last.ended_at), backoff, now);
}

/** A default set gives way, and stops no task. */
const isInOwnBackup = (volume: Volume): boolean => isBeingBackedUp(volume) && !isInBuiltInSet(volume);

/** Whether a backup may be about to stop a task of the service. Its replicas must not all stop at the same time. */
function isServiceBeingStopped(view: StoreView, service: string): boolean {
  return [...view.volumes.values()]
    .filter(isInOwnBackup)
    .some(({ policy: { backup } }) => backup?.service === service && getBackupMethod(backup).stopsTasks);
}

/**
 * Whether the backup runs commands in a service that is stopped, or has not come up since it was stopped. The backup
 * then stays due. One-off tasks of `swarm run` (`task.run`) do not count.
 */
function awaitsServiceStart(view: StoreView, volume: Volume, policy: BackupPolicy): boolean {
  if (!runsCommands(policy)) return false;
  const { service } = policy;
  if (view.services.byName(service)?.stopped) return true;
  const tasks = [...view.tasks.byVolume(volume.name)].filter((task) => task.service_name === service && !task.run);
  return wasStoppedWithService(tasks.findLast((task) => task.running_since !== '' || hasTerminated(task)));
}

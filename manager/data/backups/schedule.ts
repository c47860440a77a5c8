/** Decides when a scheduled backup is due. Pure. */
import { nanosToMillis, parseTime, rfc3339, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { nextTime } from '../../../model/service/schedule.js';
import { isBeingBackedUp } from '../../../model/volume/activity.js';
import { admits } from '../../../model/volume/arbiter.js';
import { methodOf, runsCommands } from '../../../model/volume/methods/table.js';
import type { BackupPolicy, BackupStatus, Volume, VolumeOperation } from '../../../proto/types.js';
import { LOOK_AGAIN, settledUntil } from '../../rules/tasks/due-times.js';
import type { Context } from '../../rules/tasks/plan.js';
import { endedWithService, hasEnded } from '../../rules/tasks/task.js';
import { waitsUntil } from '../../rules/tasks/wait.js';
import { withOperation } from '../../rules/volumes/operation.js';
import type { StoreView } from '../../store/types.js';
import { maxPauseOf } from './backup-plan.js';
import { isUp } from './nodes.js';
import { withStatus } from './repository.js';

/** How often a backup that waits for another backup, or for its service, checks whether it may begin. */
export const LOOK_SOON: Millis = 10_000;

/**
 * Returns the first scheduled time that has not been handled. All missed times count as one run, however late. Returns
 * undefined if no leader has processed the schedule yet, or only a leader whose clock was far ahead.
 */
export function nextRunAt(schedule: string, lastRunAt: string, now: Millis): Millis | undefined {
  const settled = lastRunAt === '' ? undefined : settledUntil({ schedule, settled: lastRunAt }, schedule, now);
  return settled === undefined ? undefined : nextTime(schedule, settled);
}

/**
 * Returns how long to sleep for a wall-clock time, or undefined for Infinity. The duration is capped, since the clock
 * may be changed meanwhile.
 */
export const waitFor = (time: Millis, now: Millis): Millis | undefined =>
  time === Infinity ? undefined : Math.min(time - now, LOOK_AGAIN);

export const isScheduled = ({ in_use, policy }: Volume): boolean => in_use && Boolean(policy.backup?.schedule);

/** Returns the next value of the record, or how long to wait. With neither, only a change in the store matters. */
export function followSchedule(
  context: Context,
  volume: Volume,
  request: 'scheduled backup' | 'urgent backup' = 'scheduled backup',
): { next?: Volume; wait?: Millis | undefined } {
  const { view, now, newId } = context;
  const { backup: policy } = volume.policy;
  if (!policy || !isScheduled(volume) || !admits(view, volume, request)) return {};
  const runAt = nextRunAt(policy.schedule, volume.backup_status.last_turn, now);
  const handled = withStatus(volume, { last_turn: rfc3339(now) });
  if (runAt === undefined) return { next: handled };
  const own = volume.history.filter(({ stack }) => stack === '');
  const due = Math.min(runAt, retryAt(own, volume.backup_status, policy, now));
  if (due > now) return { wait: waitFor(due, now) };
  if (!volume.has_data) return runAt <= now ? { next: handled } : {};
  // The run stays due until the node is back.
  if (!isUp(view, volume.node_id) || volume.survey !== 'done') return {};
  if (methodOf(policy).stopsTasks && stopsService(view, policy.service)) return { wait: LOOK_SOON };
  if (awaitsStart(view, volume, policy)) return { wait: LOOK_SOON };
  const input = { id: newId(), kind: 'backup', automatic: true } as const;
  return { next: withOperation(context, runAt <= now ? handled : volume, request, input) };
}

type Attempt = Pick<VolumeOperation, 'kind' | 'state' | 'automatic' | 'requested_at' | 'ended_at' | 'paused'>;

/** Returns when to retry the backup of the last scheduled run, or Infinity for never. */
export function retryAt(
  history: readonly Attempt[],
  status: BackupStatus,
  policy: Pick<BackupPolicy, 'max_pause'>,
  now: Millis,
): Millis {
  const tries = history.filter(({ kind, requested_at }) => kind === 'backup' && requested_at >= status.last_turn);
  const last = tries.at(-1);
  const pause = limits.backup_retry_ms[tries.length - 1];
  if (!last?.automatic || last.state !== 'failed' || pause === undefined) return Infinity;
  // If the backup exceeded `max_pause`, it would do so again, and the service would be stopped for nothing.
  if (nanosToMillis(last.paused) >= maxPauseOf(policy)) return Infinity;
  return waitsUntil(parseTime(last.ended_at), pause, now);
}

/** Whether a backup may be about to stop a task of the service. Its replicas must not all stop at the same time. */
function stopsService(view: StoreView, service: string): boolean {
  return [...view.volumes.values()]
    .filter(isBeingBackedUp)
    .some(({ policy: { backup } }) => backup?.service === service && methodOf(backup).stopsTasks);
}

/**
 * Whether the backup runs commands in a service that is stopped, or has not come up since it was stopped. The backup
 * then stays due.
 */
function awaitsStart(view: StoreView, volume: Volume, policy: BackupPolicy): boolean {
  if (!runsCommands(policy)) return false;
  const { service } = policy;
  if (view.services.byName(service)?.stopped) return true;
  const tasks = [...view.tasks.byVolume(volume.name)].filter((task) => task.service_name === service && !task.run);
  return endedWithService(tasks.findLast((task) => task.running_since !== '' || hasEnded(task)));
}

/**
 * After the managers are recovered (from a backup, or from one surviving manager), the cluster store may be outdated:
 * it may not know of recently created volumes, or that a volume was moved to another node or restored from a backup. So
 * the nodes are asked again which copies of volumes they have on their disks (a "survey").
 */
import type { Millis } from '../../../lib/clock.js';
import { WORKER_COPIES_LEVEL } from '../../../model/features/levels.js';
import { isAtLeast, isDesiredToRun } from '../../../model/task/state.js';
import { getVolumeActivity } from '../../../model/volume/activity.js';
import { stackAllows } from '../../../model/volume/arbiter.js';
import { listVolumesUsedByTask } from '../../../model/volume/binding.js';
import { parseMarkEpoch } from '../../../model/volume/marks.js';
import type { Cluster, StackBackup, Task, Volume } from '../../../proto/types.js';
import { withPreemption, buildVolumeUpdate } from '../../rules/volumes/operation.js';
import type { StoreChange, StoreView } from '../../store/types.js';
import type { SurvivingManager } from './sole-manager.js';

/** Names the recovery as the activity that interrupts (preempts) running operations on volumes and stacks. */
const RECOVERY_ACTIVITY = 'recovery of the managers';

/**
 * Returns the changes that keep tasks off the volumes until the survey is done. Operations (such as moves and restores)
 * that the store shows as running on a volume are ended first: one of them may in fact have finished, and repeating it
 * would overwrite newer data. Tasks that have a node but do not run yet are shut down if they use a volume, or are
 * one-off commands of `swarm run` (`task.run` is set).
 */
export function planVolumeRecheck(view: StoreView, now: Millis): StoreChange[] {
  const isBusy = (volume: Volume): boolean => getVolumeActivity(volume, view) !== undefined;
  const volumes = [...view.volumes.values()]
    .filter((volume) => isBusy(volume) || (volume.survey !== 'after_recovery' && !volume.host_folder))
    .sort((a, b) => Number(isBusy(b)) - Number(isBusy(a)))
    .map((volume) =>
      buildVolumeUpdate({
        ...withPreemption({ view, now }, volume, RECOVERY_ACTIVITY),
        survey: volume.host_folder ? 'done' : 'after_recovery',
        standby: markStandbyInDoubt(volume),
      }),
    );
  const isAboutToStart = (task: Task): boolean =>
    isDesiredToRun(task) && isAtLeast(task.status.state, 'assigned') && !isAtLeast(task.status.state, 'running');
  const tasks = [...view.tasks.values()]
    .filter((task) => isAboutToStart(task) && (task.run !== null || listVolumesUsedByTask(task, view).length > 0))
    .map((task): StoreChange => ({ action: 'update', kind: 'task', object: { ...task, desired_state: 'shutdown' } }));
  return [...[...view.stackBackups.values()].flatMap(planBackupCancellation), ...volumes, ...tasks];
}

/**
 * Cancels the running operation of a stack's backups, if the recovery may interrupt it. The leader then ends the
 * operation. If it was a restore test, the leader also removes the test's temporary copy of the stack.
 */
function planBackupCancellation(record: StackBackup): StoreChange[] {
  const { operation } = record;
  if (!operation || operation.cancelled || !stackAllows(record, RECOVERY_ACTIVITY)) return [];
  return [
    { action: 'update', kind: 'stack_backup', object: { ...record, operation: { ...operation, cancelled: true } } },
  ];
}

/** Returns the cluster with the nodes that must be asked: each may have volumes and backups that have no record. */
export function withUnsurveyedNodes(
  cluster: Cluster,
  view: StoreView,
  { nodeId, lostManagerId = '' }: Pick<SurvivingManager, 'nodeId' | 'lostManagerId'>,
): Cluster {
  const ids = [...view.nodes.values()].map(({ id }) => id).filter((id) => id !== lostManagerId);
  const unsearched_nodes = cluster.feature_level >= WORKER_COPIES_LEVEL ? [...new Set([...ids, nodeId])] : [];
  return { ...cluster, unsurveyed_nodes: ids, unsearched_nodes, lost_manager_id: lostManagerId };
}

/**
 * Sets the standby of a PostgreSQL volume to the phase `in_doubt`, because it may have been removed or promoted since
 * the stored state was written.
 *
 * A new epoch takes effect only once it is written into the volume's `mark`, an id that is stored on disk beside the
 * volume's files. So the standby's epoch is reset to the one in the mark.
 */
const markStandbyInDoubt = ({ standby, mark }: Volume): Volume['standby'] =>
  standby && { ...standby, phase: 'in_doubt', epoch: parseMarkEpoch(mark) };

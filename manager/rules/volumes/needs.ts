/**
 * Derives from the volume records which data a task needs. The scheduler and the orchestrator apply the same rules. A
 * record names the node with the true copy, and a "hold" temporarily stops the volume's tasks for a move, backup or
 * restore. A volume is "relocating" during a move or a restore. A task of a job has a `job_iteration`. Pure.
 */
import { isJob } from '../../../model/service/mode.js';
import { fitsPlacement } from '../../../model/service/placement.js';
import { getEffectiveVolumePolicy } from '../../../model/stack/backup.js';
import { hasStarted, isDesiredToRun } from '../../../model/task/state.js';
import { isRelocating } from '../../../model/volume/activity.js';
import { volumeAllows } from '../../../model/volume/arbiter.js';
import {
  listVolumeBindings,
  resolveOnLossPolicy,
  resolveSharing,
  sharesVolumeName,
  type VolumeBinding,
} from '../../../model/volume/binding.js';
import { findCopyOnNode, hasReplacedCopyOnNode, isForkedCopy } from '../../../model/volume/copies.js';
import { writesToRecord } from '../../../model/volume/host-folder.js';
import { resolveNodeIndependentVolumeName, writesToVolume, type MountingTask } from '../../../model/volume/names.js';
import { listNamedVolumeSources } from '../../../model/volume/policy.js';
import { makeVolumePolicy } from '../../../proto/blank.js';
import type { Service, ServiceSpec, Task, Volume } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { isOnLostNode, listSlotTasks } from '../tasks/task.js';
import { hasUsedTrueCopy, listBoundServices, listTasksOnTrueCopy } from './find.js';

/** A volume whose true copy a task needs. */
export interface VolumeNeed extends VolumeBinding {
  /**
   * If true, the task waits for the true copy. Otherwise it may start on another node, and the copies diverge (split).
   */
  isStrict: boolean;
  /** Set if the task is not strict, and other services use the volume too. They all move together. */
  hasPeers: boolean;
  /** Whether the task may write to the volume at the same time as other tasks of its service. */
  isShared: boolean;
}
export interface LocatedVolumeNeed extends VolumeNeed {
  volume: Volume;
}

export function listVolumeNeeds(task: MountingTask, service: Service, view: StoreView): VolumeNeed[] {
  const spec = resolveSharing(service);
  const isPeer = (other: Service): boolean => other.id !== service.id && !isJob(other.spec);
  return listVolumeBindings(task, service, view).map((binding) => {
    const { name, volume } = binding;
    const isStrict = requiresTrueCopy(binding, task, spec, view);
    const hasPeers = !isStrict && volume !== undefined && listBoundServices(view, volume).some(isPeer);
    // Two tasks of one image do each other no harm in a folder of uploads.
    const isShared = sharesVolumeName(spec, name, task) || volume?.anonymous?.content === 'files';
    return { ...binding, isStrict, hasPeers, isShared };
  });
}

/** Whether the store knows where the volume is: the nodes have reported which of them have it (`survey`). */
export const isVolumeLocated = (need: VolumeNeed): need is LocatedVolumeNeed => need.volume?.survey === 'done';

/**
 * Whether the task must wait for the true copy. Only the volume option `x-on-loss: empty` lets it start elsewhere with
 * an empty volume, and 'inherit' means the cluster's setting.
 */
function requiresTrueCopy(
  { name, volume }: VolumeBinding,
  task: MountingTask,
  spec: ServiceSpec,
  view: StoreView,
): boolean {
  if (volume && (isRelocating(volume) || (isJob(spec) && holdsServiceData(volume, view)))) return true;
  // The service's own policy for the volume. It counts in addition to the policy in the volume's record, since a new
  // policy reaches the record only with the next commit. `standby` means that the volume has a PostgreSQL standby
  // server.
  const [requested] = listNamedVolumeSources(spec.task_template)
    .filter((source) => resolveNodeIndependentVolumeName(source, task) === name)
    .flatMap((source) => getEffectiveVolumePolicy(spec, source) ?? []);
  const explicitPolicies =
    requested && (!volume || requested.on_loss !== 'inherit' || requested.shared_by_tasks || requested.standby)
      ? [requested]
      : [];
  const policies = [volume?.policy ?? requested ?? makeVolumePolicy({}), ...explicitPolicies];
  return policies.some((policy) => resolveOnLossPolicy({ policy }, view.cluster()) !== 'empty');
}

/** Whether the data belongs to a service (possibly a removed one), and not only to jobs. */
function holdsServiceData(volume: Volume, view: StoreView): boolean {
  const isService = (name: string): boolean => {
    const spec = view.services.byName(name)?.spec;
    return !spec || !isJob(spec);
  };
  return (
    volume.services.some(isService) || listTasksOnTrueCopy(view, volume).some((task) => task.job_iteration === null)
  );
}

/**
 * Whether the record's node has data, or a task that may write some. Otherwise the next task chooses the node. A task
 * that a lost node has never accepted does not count: the node was most likely gone before it got the task.
 */
export function hasDataNode(volume: Volume, view: StoreView): boolean {
  if (volume.node_id === '') return false;
  if (volume.has_data) return true;
  if (listTasksOnTrueCopy(view, volume).some((task) => task.status.state !== 'assigned' || !isOnLostNode(task, view)))
    return true;
  return [...view.tasks.byVolume(volume.name)].some((task) => hasUsedTrueCopy(task, volume));
}

/**
 * Whether a copy that a user has put on the node (its state is 'copied') may become the true copy. It may if a drain or
 * constraints keep the task away from the current true copy, as after "volume cp" and a new constraint.
 */
export function mayTakeCopy(volume: Volume, nodeId: string, service: Service, view: StoreView): boolean {
  const dataNode = view.nodes.get(volume.node_id);
  if (
    !dataNode ||
    findCopyOnNode(volume, nodeId)?.state !== 'copied' ||
    !volumeAllows(view, volume, 'change of records')
  )
    return false;
  if (isJob(service.spec) && holdsServiceData(volume, view)) return false;
  if (listTasksOnTrueCopy(view, volume).some(isDesiredToRun)) return false;
  return dataNode.spec.availability === 'drain' || !fitsPlacement(dataNode, service);
}

/**
 * Whether the task may keep running during a hold. A backup need not stop a one-off task of `swarm run` (`task.run`)
 * that only reads.
 */
export const staysDuringHold = (task: Task, volume: Volume): boolean =>
  task.run !== null && !isRelocating(volume) && !writesToRecord(task, volume);

/** Whether both tasks write to the volume, so that they must not run on one copy at the same time. */
export const bothWrite = (a: MountingTask, b: MountingTask, name: string): boolean =>
  writesToVolume(a, name) && writesToVolume(b, name);

/** Returns the record with this name whose true copy is on the node, if it has a hold. */
export const findHeldVolume = (view: StoreView, name: string, nodeId: string): Volume | undefined =>
  [...view.volumes.byName(name)].find(({ hold, node_id }) => hold && nodeId !== '' && node_id === nodeId);

/**
 * Whether the task runs on a copy that has been replaced, or that the volume's record does not list. A task may stay on a
 * forked copy. On one that the volume's services have left, it stays only until its successor takes over.
 */
export function isOnWrongCopy(task: Task, { volume }: LocatedVolumeNeed, view: StoreView): boolean {
  if (task.node_id === '' || task.node_id === volume.node_id) return false;
  const copy = findCopyOnNode(volume, task.node_id);
  if (isForkedCopy(copy) && copy?.cause === 'left')
    return !listSlotTasks(view, task).some((other) => isDesiredToRun(other) && other.node_id !== task.node_id);
  if (copy) return hasReplacedCopyOnNode(volume, task.node_id);
  // The record knows no copy on the task's node. A job's task that has already started is tolerated, since it may have
  // started before the job was required to use the true copy.
  return task.job_iteration === null || !hasStarted(task);
}

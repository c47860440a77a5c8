/**
 * Derives from the volume records which data a task needs. The scheduler and the orchestrator apply the same rules. A
 * record names the node with the "true copy" (the authoritative copy of a local volume), and a "hold" temporarily stops
 * the volume's tasks for a move, backup or restore. Pure.
 */
import { isJob } from '../../../model/service/mode.js';
import { fitsPlacement } from '../../../model/service/placement.js';
import { effectivePolicy } from '../../../model/stack/backup.js';
import { isWanted } from '../../../model/task/state.js';
import { isRelocating } from '../../../model/volume/activity.js';
import { admits } from '../../../model/volume/arbiter.js';
import { bindingsOf, onLossOf, sharesName, type Binding } from '../../../model/volume/binding.js';
import { copyOn, isReplacedOn } from '../../../model/volume/copies.js';
import { lastingName, writesTo, type Mounter } from '../../../model/volume/names.js';
import { namedVolumes } from '../../../model/volume/policy.js';
import { makeVolumePolicy } from '../../../proto/blank.js';
import type { Service, Task, Volume } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { isLost } from '../tasks/task.js';
import { hasStarted, hasUsed, tasksOn } from './find.js';

/** A volume whose true copy a task needs. */
export interface Need extends Binding {
  /**
   * If true, the task waits for the true copy. Otherwise it may start on another node, and the copies diverge (split).
   */
  isStrict: boolean;
  /** Whether the task may write to the volume at the same time as other tasks of its service. */
  isShared: boolean;
}
export interface KnownNeed extends Need {
  volume: Volume;
}

export function needsOf(task: Mounter, service: Service, view: StoreView): Need[] {
  return bindingsOf(task, service.spec, view).map((binding) => ({
    ...binding,
    isStrict: isStrict(binding, task, service, view),
    isShared: sharesName(service.spec, binding.name, task),
  }));
}

/** Whether the store knows where the volume is. */
export const isKnown = (need: Need): need is KnownNeed => need.volume?.survey === 'done';

function isStrict({ name, volume }: Binding, task: Mounter, { spec }: Service, view: StoreView): boolean {
  if (volume && (isRelocating(volume) || (isJob(spec) && isOfService(volume, view)))) return true;
  // A policy that the service has just chosen reaches the record only with the next commit, so consult both.
  const [asked] = namedVolumes(spec.task_template)
    .filter((source) => lastingName(source, task) === name)
    .flatMap((source) => effectivePolicy(spec, source) ?? []);
  const own =
    asked && (!volume || asked.on_loss !== 'inherit' || asked.shared_by_tasks || asked.standby) ? [asked] : [];
  const policies = [volume?.policy ?? asked ?? makeVolumePolicy({}), ...own];
  return policies.some((policy) => onLossOf({ policy }, view.cluster()) !== 'empty');
}

/** Whether the data belongs to a service (possibly a removed one), and not only to jobs. */
export function isOfService(volume: Volume, view: StoreView): boolean {
  const isService = (name: string): boolean => {
    const spec = view.services.byName(name)?.spec;
    return !spec || !isJob(spec);
  };
  return volume.services.some(isService) || tasksOn(view, volume).some((task) => task.job_iteration === null);
}

/**
 * Whether the record's node has data, or a task that may write some. Otherwise the next task chooses the node. A task
 * that a lost node has never accepted does not count: the node was most likely gone before it got the task.
 */
export function hasHome(volume: Volume, view: StoreView): boolean {
  if (volume.node_id === '') return false;
  if (volume.has_data) return true;
  if (tasksOn(view, volume).some((task) => task.status.state !== 'assigned' || !isLost(task, view))) return true;
  return [...view.tasks.byVolume(volume.name)].some((task) => hasUsed(task, volume));
}

/**
 * Whether a copy that a user has put on the node may become the true copy. It may if a drain or constraints keep the
 * task away from the current true copy, as after "volume cp" and a new constraint.
 */
export function mayTakeCopy(volume: Volume, nodeId: string, service: Service, view: StoreView): boolean {
  const home = view.nodes.get(volume.node_id);
  if (!home || copyOn(volume, nodeId)?.state !== 'copied' || !admits(view, volume, 'change of records')) return false;
  if (isJob(service.spec) && isOfService(volume, view)) return false;
  if (tasksOn(view, volume).some(isWanted)) return false;
  return home.spec.availability === 'drain' || !fitsPlacement(home, service);
}

/** Whether the task may keep running during a hold. A backup need not stop a one-off run that only reads. */
export const staysDuringHold = (task: Task, volume: Volume): boolean =>
  task.run !== null && !isRelocating(volume) && !writesTo(task, volume.name);

/** Whether both tasks write to the volume, so that they must not run on one copy at the same time. */
export const bothWrite = (a: Mounter, b: Mounter, name: string): boolean => writesTo(a, name) && writesTo(b, name);

/** Returns the record with this name whose true copy is on the node, if it has a hold. */
export const withHoldOn = (view: StoreView, name: string, nodeId: string): Volume | undefined =>
  [...view.volumes.byName(name)].find(({ hold, node_id }) => hold && nodeId !== '' && node_id === nodeId);

/**
 * Whether the task runs on a copy that the record has replaced, or does not know. A forked copy, on which a task
 * started under `x-on-loss: empty`, may be used.
 */
export function isOnWrongCopy(task: Task, { volume }: KnownNeed): boolean {
  if (task.node_id === '' || task.node_id === volume.node_id) return false;
  if (copyOn(volume, task.node_id)) return isReplacedOn(volume, task.node_id);
  // A job may have started before it was bound to the record.
  return task.job_iteration === null || !hasStarted(task);
}

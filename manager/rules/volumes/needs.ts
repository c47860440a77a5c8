/** What the records of volumes demand of a task. The scheduler and the orchestrator apply the same rules. Pure. */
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
  /** The task waits for the true copy. Otherwise it goes elsewhere if it must, and the volume is split. */
  isStrict: boolean;
  /** The task may write to it beside others of its service. */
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
  // The record gets a new choice of the service only with the next commit.
  const [asked] = namedVolumes(spec.task_template)
    .filter((source) => lastingName(source, task) === name)
    .flatMap((source) => effectivePolicy(spec, source) ?? []);
  const own =
    asked && (!volume || asked.on_loss !== 'inherit' || asked.shared_by_tasks || asked.standby) ? [asked] : [];
  const policies = [volume?.policy ?? asked ?? makeVolumePolicy({}), ...own];
  return policies.some((policy) => onLossOf({ policy }, view.cluster()) !== 'empty');
}

/** Whether the data is that of a service, which may have been removed, and not only of jobs. */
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
 * Whether the user's copy on the node may replace the true one. It may if a drain or constraints keep the task away
 * from the true one, as after "volume cp" and a new constraint.
 */
export function mayTakeCopy(volume: Volume, nodeId: string, service: Service, view: StoreView): boolean {
  const home = view.nodes.get(volume.node_id);
  if (!home || copyOn(volume, nodeId)?.state !== 'copied' || !admits(view, volume, 'change of records')) return false;
  if (isJob(service.spec) && isOfService(volume, view)) return false;
  if (tasksOn(view, volume).some(isWanted)) return false;
  return home.spec.availability === 'drain' || !fitsPlacement(home, service);
}

/** A backup need not end a console that only reads. */
export const staysDuringHold = (task: Task, volume: Volume): boolean =>
  task.run !== null && !isRelocating(volume) && !writesTo(task, volume.name);

/** Whether both tasks write to the volume, so that they must not run on one copy at the same time. */
export const bothWrite = (a: Mounter, b: Mounter, name: string): boolean => writesTo(a, name) && writesTo(b, name);

/** Returns the record of the name whose true copy is on the node, and which is held. */
export const withHoldOn = (view: StoreView, name: string, nodeId: string): Volume | undefined =>
  [...view.volumes.byName(name)].find(({ hold, node_id }) => hold && nodeId !== '' && node_id === nodeId);

/** Whether the task is on a copy that its record has replaced, or does not know. A fork may be used. */
export function isOnWrongCopy(task: Task, { volume }: KnownNeed): boolean {
  if (task.node_id === '' || task.node_id === volume.node_id) return false;
  if (copyOn(volume, task.node_id)) return isReplacedOn(volume, task.node_id);
  // A job may have begun before it joined the record.
  return task.job_iteration === null || !hasStarted(task);
}

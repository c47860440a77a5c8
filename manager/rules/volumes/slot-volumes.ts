/**
 * Decides what a task's local volumes mean for a task that already has a node: whether it must stop, wait for its node,
 * or be kept in a scale-down. The scheduler handles tasks without a node. Pure.
 *
 * A volume may have copies on several nodes. Its record in the cluster store names the node with the true copy.
 * `listVolumeNeeds` returns the volumes whose location determines the task's node, with `isStrict` set if the task must
 * not start without the true copy.
 */
import { parseTime, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import {
  createSharedWriterError,
  findKeptDirectory,
  isUnreachableWriter,
  listKeptDirectories,
  type SharedWriter,
} from '../../../model/directories/shared-writers.js';
import { toWorkload, findMountOverlaps, isConflict } from '../../../model/directories/sharing.js';
import type { DisruptionReason } from '../../../model/disruption/order.js';
import type { TaskError } from '../../../model/reasons.js';
import { hasMounts, listLocalVolumes } from '../../../model/service/local-volumes.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import { isBeingMoved } from '../../../model/volume/activity.js';
import { isAnonymousStore } from '../../../model/volume/anonymous-content.js';
import { keepsAnonymousVolume } from '../../../model/volume/anonymous.js';
import { resolveOnLossPolicy, listVolumesUsedByTask } from '../../../model/volume/binding.js';
import { hasReplacedCopyOnNode } from '../../../model/volume/copies.js';
import { listRecordsUsedByTask } from '../../../model/volume/host-folder.js';
import { isNamedBySlot, listNodeIndependentVolumeNames, type MountingTask } from '../../../model/volume/names.js';
import type { Service, Task, Volume } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { findLeftDirectory } from '../datasets/admit.js';
import { listPodPeerTasks } from '../tasks/pods.js';
import { violatesPlacement, hasTerminated, mayHaveContainer } from '../tasks/task.js';
import { computeWaitEnd } from '../tasks/wait.js';
import { explainStrandedByFolder } from './host-path-waits.js';
import { bothWrite, hasDataNode, isVolumeLocated, isOnWrongCopy, listVolumeNeeds } from './needs.js';
import { createNodeDownError, createReplacedCopyError, createHoldStopError } from './waits.js';
import { isAwaitingStandbySync, isStandbyInSync } from '../../../model/volume/standby.js';

/**
 * Returns why a volume requires stopping the task at once: the task is on the wrong copy, or the volume has a hold. A
 * hold does not stop the task of a job (`job_iteration`). Returns undefined if the task may run.
 */
export function findVolumeStopReason(task: Task, service: Service, view: StoreView): TaskError | undefined {
  if (task.node_id === '' || hasTerminated(task)) return undefined;
  const wrongCopy = listVolumeNeeds(task, service, view)
    .filter(isVolumeLocated)
    .find((need) => isOnWrongCopy(task, need, view));
  if (wrongCopy) return createReplacedCopyError(wrongCopy.volume);
  const canBeStoppedByHold = task.job_iteration === null && mayHaveContainer(task, view);
  const heldVolume = canBeStoppedByHold ? listRecordsUsedByTask(task, view).find(({ hold }) => hold) : undefined;
  return heldVolume && createHoldStopError(heldVolume);
}

/**
 * Returns the error for a task that stays on its down node indefinitely, because its data is there, or because it may
 * still write to shared storage. Returns undefined if its volumes and host folders allow replacing it.
 */
export function explainStrandedByVolume(task: Task, service: Service, view: StoreView): TaskError | undefined {
  const node = view.nodes.get(task.node_id);
  if (node?.status.state !== 'down' || node.spec.availability === 'drain') return undefined;
  if (violatesPlacement(task, service, view)) return undefined;
  const volume = listVolumeNeeds(task, service, view).find(
    ({ volume, isStrict }) => isStrict && volume?.node_id === node.id && hasDataNode(volume, view),
  )?.volume;
  if (volume) return createNodeDownError(view, volume);
  const writer = task.slot === 0 ? undefined : listKeptDirectories(task, view).find(isUnreachableWriter);
  return explainStrandedByFolder(task, view) ?? (writer && createSharedWriterError(writer, view));
}

/** Returns a task that was told to stop, and that still keeps a directory of `next` on shared storage. */
export function findStoppingWriter(
  next: MountingTask,
  slotTasks: readonly Task[],
  { spec }: Service,
  view: StoreView,
): SharedWriter | undefined {
  if (next.spec.container_spec.mounts.length === 0) return undefined;
  const stopping = slotTasks.filter((task) => !isDesiredToRun(task) && !hasTerminated(task));
  return stopping.flatMap((old) => findKeptDirectory(old, toWorkload(next, { spec }), view) ?? [])[0];
}

/** Whether one of the task's volumes has no record yet. That record will decide whether the task waits for its node. */
export const awaitsVolumeRecord = (task: Task, service: Service, view: StoreView): boolean =>
  listVolumeNeeds(task, service, view).some(({ volume, isStrict }) => isStrict && !volume);

/**
 * Whether the volume records, rather than the history of the slot's tasks, decide how long the slot waits for this
 * node.
 */
export function isDecidedByRecords(task: Task, nodeId: string, service: Service, view: StoreView): boolean {
  return listVolumeNeeds(withCurrentTemplate(task, service), service, view).some(
    ({ volume, isStrict }) => isStrict || (volume && hasReplacedCopyOnNode(volume, nodeId)),
  );
}

/**
 * Returns the volume or folder that keeps the slot's next task from running beside `old`: both would write to the same
 * copy, are servers on the same data directory, or `old` would write to a directory that the service gives up. A volume `isShared` if its stack file declares that concurrent
 * writers are safe.
 */
export function findWriteConflict(old: Task, service: Service, view: StoreView): DisruptionReason | undefined {
  if (!hasMounts(old)) return undefined;
  const next = withCurrentTemplate(old, service);
  const store = next.anonymous_volumes?.find(isAnonymousStore);
  if (store) return { code: 'volume', subject: store.target };
  const need = listVolumeNeeds(next, service, view).find(
    ({ name, isStrict, hasPeers, isShared }) => (isStrict || hasPeers) && !isShared && bothWrite(old, next, name),
  );
  if (need) return { code: 'volume', subject: need.name };
  const left = findLeftDirectory(view, service, old);
  if (left) return { code: left.volume ? 'volume' : 'folder', subject: left.volume || left.path };
  const directory = findMountOverlaps(
    toWorkload(next, service),
    toWorkload(old, service),
    view.nodes.get(old.node_id),
    view,
  ).find(isConflict)?.own.named;
  return directory && { code: directory.volume ? 'volume' : 'folder', subject: directory.volume || directory.path };
}

/**
 * Ranks a slot for a scale-down: slots with lower ranks are kept. The task on a true copy is kept even if it does not
 * run. Where each slot has its own volume, the first slots have the oldest data.
 */
export function rankSlotByData(slot: number, tasks: readonly Task[], service: Service, view: StoreView): number {
  const task = tasks.findLast(isDesiredToRun);
  if (!task || !hasMounts(task)) return Infinity;
  const { name } = service.spec;
  /**
   * The records of the service's volumes. A record's `services` are those whose tasks run on the node of the true copy.
   * Its `spread_services` used to do so, and now run several tasks.
   */
  const records = listNodeIndependentVolumeNames(task)
    .flatMap((each) => [...view.volumes.byName(each)])
    .filter((volume) => volume.services.includes(name) || volume.spread_services.includes(name));
  const hasData = ({ node_id, has_data }: Volume): boolean =>
    has_data && node_id === (task.node_id || task.data_node_id);
  const hasVolumePerSlot =
    task.anonymous_volumes.length > 0 || listLocalVolumes(task.spec).some((source) => isNamedBySlot(source, task));
  /** The policy 'empty' lets a task start elsewhere with an empty volume if the volume's node is lost. */
  const waitsForData = (volume: Volume): boolean => resolveOnLossPolicy(volume, view.cluster()) !== 'empty';
  return records.some((volume) => (hasVolumePerSlot ? volume.has_data && waitsForData(volume) : hasData(volume)))
    ? slot
    : Infinity;
}

/**
 * Whether a volume of the task or of a task that shares its network namespace (its pod) is being moved, or belongs to a
 * PostgreSQL database with an in-sync standby server to switch over to. The task then moves with the volume.
 */
export const movesWithVolume = (task: Task, view: StoreView): boolean =>
  listPodVolumes(task, view).some((volume) => isBeingMoved(volume) || isStandbyInSync(volume));

/** Whether a drain switches the task's database over later, once the managers have brought a standby in sync. */
export const awaitsStandby = (task: Task, view: StoreView): boolean =>
  listPodVolumes(task, view).some(isAwaitingStandbySync);

/** Returns when a drain stops waiting for a standby. An error that lasts, such as a wrong password, needs a user. */
export function computeStandbyWaitEnd(task: Task, view: StoreView, now: Millis): Millis {
  const ends = listPodVolumes(task, view)
    .filter(isAwaitingStandbySync)
    .map(({ standby }) =>
      standby?.trouble === 'error'
        ? computeWaitEnd(parseTime(standby.trouble_since), limits.standby_trouble_ms, now)
        : Infinity,
    );
  return Math.max(0, ...ends);
}

const listPodVolumes = (task: Task, view: StoreView): Volume[] =>
  [task, ...listPodPeerTasks(task, view)].flatMap((each) => listVolumesUsedByTask(each, view));

const withCurrentTemplate = (task: Task, { spec }: Service): MountingTask => ({
  ...task,
  spec: spec.task_template,
  anonymous_volumes: task.anonymous_volumes.filter(({ target }) => keepsAnonymousVolume(spec, target)),
});

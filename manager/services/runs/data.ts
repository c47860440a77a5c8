/**
 * `swarm run` starts a one-off task (a "run") with a service's settings. This file finds the node that has the
 * service's data, and who else may write to that data. Pure.
 *
 * A local volume may have copies on several nodes. The managers' record of the volume names the node with the true
 * copy, and an outdated copy is `stale`.
 */
import { swarmError } from '../../../lib/errors.js';
import { isSchedulable } from '../../../model/node/schedulable.js';
import { isJobService } from '../../../model/service/job-runs.js';
import { listLocalVolumes } from '../../../model/service/local-volumes.js';
import { formatTaskName } from '../../../model/task/name.js';
import { isTerminal } from '../../../model/task/state.js';
import { volumeAllows } from '../../../model/volume/arbiter.js';
import { listVolumeBindings } from '../../../model/volume/binding.js';
import {
  resolveNodeIndependentVolumeName,
  listNodeIndependentVolumeNames,
  writesToVolume,
  type MountingTask,
} from '../../../model/volume/names.js';
import { describeCurrentOperation } from '../../../model/volume/operation-text.js';
import { buildFirstSlotTask } from '../../../model/volume/policy.js';
import type { Mount, Service, Task } from '../../../proto/types.js';
import type { RunOrigin } from '../../rules/tasks/run-origin.js';
import { formatNodeName } from '../../rules/volumes/find.js';
import { findUncertainLocationError } from '../../rules/volumes/waits.js';
import type { StoreView } from '../../store/types.js';

/** Whether the mount's data outlives the container. */
export const isPersistentMount = ({ type, source }: Mount): boolean => type !== 'tmpfs' && source !== '';

/**
 * Where a run must be placed. The node rejects the task if one of `expected_volumes` is missing there, or lacks its
 * mark in `volume_marks`.
 */
export type RunPlacement = Pick<Task, 'slot' | 'node_id' | 'expected_volumes' | 'volume_marks'>;

export const ANY_NODE: RunPlacement = { slot: 1, node_id: '', expected_volumes: [], volume_marks: {} };

/**
 * Returns where a run finds the service's data: on the node with the true copies of its volumes, or else where one of
 * its tasks has run. `task` is the task whose data the user wants to work on, if the user has named one. Throws
 * RUN_WITHOUT_DATA if the run would get an empty volume, or one whose state is uncertain, or one whose tasks are
 * stopped for a move, backup or restore (`hold`).
 */
export function findRunPlacement({ service, task }: RunOrigin, view: StoreView): RunPlacement {
  const { name, task_template: template } = service.spec;
  if (!template.container_spec.mounts.some(isPersistentMount)) return ANY_NODE;
  const createError = (why: string): Error => swarmError('RUN_WITHOUT_DATA', { name, why });
  const referenceTask = task ?? findReferenceTask([...view.tasks.byService(service.id)], view);
  const mountingTask: MountingTask = {
    ...buildFirstSlotTask(service.spec, service.id),
    slot: referenceTask?.slot ?? 1,
  };
  /** The records of the volumes that tie the task to a node. */
  const boundVolumes = listVolumeBindings(mountingTask, service, view).flatMap(({ volume }) => volume ?? []);
  const node_id = boundVolumes[0]?.node_id ?? referenceTask?.node_id ?? '';
  if (node_id === '' && listLocalVolumes(template).length > 0)
    throw createError('none of its tasks has had its volumes yet');
  if (node_id === '') return ANY_NODE;
  if (boundVolumes.some((volume) => volume.node_id !== node_id))
    throw createError('its volumes are on different nodes');

  const expected_volumes = listNodeIndependentVolumeNames(mountingTask);
  const records = expected_volumes.flatMap((volumeName) => [...view.volumes.byName(volumeName)]);
  const localRecords = records.filter((volume) => volume.node_id === node_id);
  for (const volume of localRecords) {
    if (volume.hold || !volumeAllows(view, volume, 'run'))
      throw createError(`${describeCurrentOperation(volume)} of ${volume.name} is under way`);
    /** With `true`, a volume that is missing on its node counts as uncertain too. */
    const uncertainty = findUncertainLocationError(view, volume, true);
    if (uncertainty) throw createError(uncertainty.err);
  }
  const stale = records.find(({ copies }) => copies.some((copy) => copy.node_id === node_id && copy.state === 'stale'));
  if (stale && !localRecords.some((volume) => volume.name === stale.name))
    throw createError(`the copy of ${stale.name} on node ${formatNodeName(view, node_id)} is stale`);
  if (!takesTasks(node_id, view))
    throw createError(`it is on node ${formatNodeName(view, node_id)}, which takes no tasks at present`);
  const volume_marks = Object.fromEntries(
    localRecords.flatMap((volume) => (volume.mark ? [[volume.name, volume.mark]] : [])),
  );
  return { slot: mountingTask.slot, node_id, expected_volumes, volume_marks };
}

function takesTasks(nodeId: string, view: StoreView): boolean {
  const node = view.nodes.get(nodeId);
  return node !== undefined && isSchedulable(node);
}

/**
 * Of each slot's last task with a container, returns the one in the lowest slot, preferring nodes that take
 * tasks. Skips tasks that an update has created before their turn (`prepared_ahead`). `tasks` must be sorted oldest
 * first.
 */
function findReferenceTask(tasks: readonly Task[], view: StoreView): Task | undefined {
  const placed = tasks.filter(({ status, prepared_ahead }) => status.container_status?.container_id && !prepared_ahead);
  const last = new Map(placed.map((task) => [formatTaskName(task), task]));
  const bySlot = [...last.values()].sort((a, b) => a.slot - b.slot);
  return bySlot.find(({ node_id }) => takesTasks(node_id, view)) ?? bySlot[0];
}

/** Returns the names of the services and runs that may write to a mount of the run, now or after a restart. */
export function listOtherWriters(mount: Mount, runTask: Task, runService: Service, view: StoreView): string[] {
  const mayStart = (service: Service): boolean =>
    !service.stopped && !isJobService(service) && service.spec.mode.replicated?.replicas !== 0;
  const name = mount.type === 'volume' ? resolveNodeIndependentVolumeName(mount.source, runTask) : undefined;
  const tasks =
    name === undefined
      ? [...view.tasks.byService(runService.id)]
      : [...view.tasks.byVolume(name)].filter((task) => writesToVolume(task, name));
  const writers = tasks.filter(({ status, service_id }) => {
    const service = view.services.get(service_id);
    return !isTerminal(status.state) || (service !== undefined && mayStart(service));
  });
  const names = writers.map((task) => (task.run ? formatTaskName(task) : task.service_name));
  return mayStart(runService) ? [runService.spec.name, ...names] : names;
}

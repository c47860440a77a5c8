/** Finds the node that has the local volumes of a slot, so that the slot's next task can run there. Pure. */
import type { Millis } from '../../../lib/clock.js';
import { listLocalVolumes } from '../../../model/service/local-volumes.js';
import { fitsPlacement } from '../../../model/service/placement.js';
import { hasAwaitedVolumes } from '../../../model/volume/binding.js';
import type { Service, Task } from '../../../proto/types.js';
import type { StoreMoment, StoreView } from '../../store/types.js';
import { hasCrashed } from '../tasks/restart.js';
import { computeNodeReturnDeadline } from '../tasks/task.js';
import { isDecidedByRecords } from './slot-volumes.js';
import { startsBesideOld } from './task-order.js';

/**
 * Returns the node on which a task of the slot last ran with one of the service's current local volumes. Returns "" if
 * there is none, or if the next task briefly runs beside the old one, since two tasks must not write to one volume.
 * `tasks` are the slot's tasks, oldest first.
 */
export function findSlotDataNode(tasks: readonly Task[], service: Service, view: StoreView): string {
  if (startsBesideOld(tasks, service, view)) return '';
  // If a slot has been failing for a long time, only tasks that never ran may be left. Their `data_node_id` still names
  // the node with the data.
  return (
    findLastTaskWithData(tasks, service)?.node_id ??
    tasks.findLast((task) => usesCurrentVolume(task, service))?.data_node_id ??
    ''
  );
}

/**
 * Returns the slot's task that last ran with one of the service's current local volumes. Prefers tasks that have not
 * crashed (failed soon after their start).
 */
export function findLastTaskWithData(tasks: readonly Task[], service: Service): Task | undefined {
  const ran = tasks.filter((task) => task.running_since !== '' && usesCurrentVolume(task, service));
  return ran.findLast((task) => !hasCrashed(task)) ?? ran.at(-1); // a crashed task is assumed to leave no data
}

function usesCurrentVolume(task: Task, service: Service): boolean {
  const volumes = listLocalVolumes(service.spec.task_template);
  return volumes.length > 0 && listLocalVolumes(task.spec).some((volume) => volumes.includes(volume));
}

/**
 * Returns until when the slot's next task must wait, or undefined if it need not. It waits if the node with its data is
 * down and will probably return, because on another node it would start with an empty volume. This does not apply if
 * the stored `Volume` objects already decide where the task must run, or if the node has left the swarm.
 */
export function computeDataWaitDeadline(
  tasks: readonly Task[],
  service: Service,
  { view, now }: StoreMoment,
): Millis | undefined {
  const dataNode = view.nodes.get(findSlotDataNode(tasks, service, view));
  const last = tasks.at(-1);
  if (!dataNode || !last || dataNode.status.has_left || !hasAwaitedVolumes(last, service)) return undefined;
  if (isDecidedByRecords(last, dataNode.id, service, view)) return undefined;
  return dataNode.spec.availability === 'active' && fitsPlacement(dataNode, service)
    ? computeNodeReturnDeadline(dataNode, now)
    : undefined;
}

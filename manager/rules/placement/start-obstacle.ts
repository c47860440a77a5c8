/** The one verdict on whether a task's data lets it start on a node. The scheduler and the store both ask it. Pure. */
import { hasMounts } from '../../../model/service/local-volumes.js';
import type { TaskError } from '../../../model/reasons.js';
import type { Node, Task } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { findOlderDataError } from '../datasets/admit.js';
import { findEarlierImageError } from '../tasks/image-verdict.js';
import { describePathRejection, findHostPathPlacement } from '../volumes/host-path-placement.js';
import { listVolumeNeeds } from '../volumes/needs.js';
import { findDirectoryRequirement, type OccupiedNode } from './directory-requirement.js';
import { VolumePlacement } from './volume-placement.js';

/**
 * Returns why the task must not be assigned to the node: it would get older data than its service has served with, its
 * image is earlier than the data, its data is elsewhere, or another server has its files. `view` is the store without
 * that assignment.
 */
export function findStartObstacle(view: StoreView, task: Task, place: OccupiedNode): TaskError | undefined {
  const olderData = findOlderDataError(task, view) ?? findEarlierImageError(task, view);
  if (olderData || !hasMounts(task)) return olderData;
  return (
    findVolumeObstacle(view, task, place.node) ??
    findFolderObstacle(view, task, place.node) ??
    findHolderObstacle(view, task, place)
  );
}

function findVolumeObstacle(view: StoreView, task: Task, node: Node): TaskError | undefined {
  const service = view.services.get(task.service_id);
  const placement = new VolumePlacement(view, task);
  // The scheduler waits for a missing record, but such a volume has no home from which the task could be away.
  const lacksRecord = !service || listVolumeNeeds(task, service, view).some(({ volume }) => !volume);
  const err = (lacksRecord ? undefined : placement.delay?.text) ?? placement.listRejections(node.id)[0];
  return err === undefined ? undefined : { err, reason_code: 'awaits_volume' };
}

function findFolderObstacle(view: StoreView, task: Task, node: Node): TaskError | undefined {
  const [rejection] = findHostPathPlacement(task, view)?.listRejections(node) ?? [];
  return rejection && { err: describePathRejection(rejection), reason_code: 'awaits_path' };
}

function findHolderObstacle(view: StoreView, task: Task, place: OccupiedNode): TaskError | undefined {
  const [err] = findDirectoryRequirement(task, view)?.listRejections(place) ?? [];
  return err === undefined ? undefined : { err, reason_code: 'directory_in_use' };
}

/** Finds the task that a pending task must wait for, because it may still write to their directory on shared storage. Pure. */
import { isOnSharedStorage, isSameDirectory } from '../../../model/directories/directory.js';
import {
  findKeptDirectory,
  isUnreachableWriter,
  listExclusiveMounts,
  listKeptDirectories,
  mayBeShared,
  type SharedWriter,
} from '../../../model/directories/shared-writers.js';
import { findMountOverlaps, isConflict, toWorkload, type Workload } from '../../../model/directories/sharing.js';
import { assumeSharedPaths } from '../../../model/host-paths/entries.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import type { Task } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { hasTerminated, isOnLostNode } from '../tasks/task.js';

/** Considers tasks that are being stopped, and those on nodes that are down. The latter come first. */
export function findAwaitedWriter(task: Task, workload: Workload, view: StoreView): SharedWriter | undefined {
  if (!needsExclusiveAccess(task, workload, view)) return undefined;
  const writers = [...view.tasks.values()].flatMap((other) => {
    if (other.spec.container_spec.mounts.length === 0 || hasTerminated(other)) return [];
    const isLeaving = !isDesiredToRun(other) || !view.services.get(other.service_id);
    if (!isLeaving && !isOnLostNode(other, view)) return [];
    // By name, since a restore of its stack creates a service again.
    const writer =
      other.service_name === task.service_name
        ? findKeptDirectory(other, workload, view)
        : findConflictingWriter(other, workload, view);
    // While the old task's node is up, its successor is prepared, and the orchestrator decides when that starts.
    const isPredecessor = other.service_id === task.service_id && other.slot === task.slot;
    return writer && (isUnreachableWriter(writer) || !isPredecessor) ? writer : [];
  });
  return writers.find(isUnreachableWriter) ?? writers[0];
}

function needsExclusiveAccess(task: Task, { mounts }: Workload, view: StoreView): boolean {
  if (!mounts.some(mayBeShared)) return false;
  const nodes = [...view.nodes.values()];
  return (
    mounts.some((mount) => mount.mayConflict && mount.isSoleTask && isOnSharedStorage(mount, nodes)) ||
    listExclusiveMounts(task, view.services.get(task.service_id), view).length > 0
  );
}

/** The copy of a removed service is that service under a new name. */
function findConflictingWriter(other: Task, workload: Workload, view: StoreView): SharedWriter | undefined {
  const service = view.services.get(other.service_id);
  const stored = view.nodes.get(other.node_id);
  const node = stored && assumeSharedPaths(view.nodes.values())(stored);
  const conflicts = findMountOverlaps(workload, toWorkload(other, service), node, view).filter(
    (overlap) => isConflict(overlap) || (overlap.verdict === 'copy' && !service),
  );
  if (conflicts.length === 0) return undefined;
  return listKeptDirectories(other, view).find(({ mount }) =>
    conflicts.some((conflict) => isSameDirectory(conflict.other.directory, mount.directory)),
  );
}

/** Decides which containers on this node must end before a task's container starts. Pure functions. */
import { toWorkload, findMountOverlaps, isConflict } from '../../model/directories/sharing.js';
import { isTerminal } from '../../model/task/state.js';
import { makeNode } from '../../proto/objects.js';
import type { ContainerSpec, Task, WriteRecord } from '../../proto/types.js';

type Mount = ContainerSpec['mounts'][number];

/**
 * Whether `task` must wait until the container of `previous` has exited. The task `previous` has ended or been told to
 * stop, but its container may still run.
 *
 * Normally two tasks of one service may overlap: the update logic controls that, and start-first updates need it. This
 * check covers three cases that the managers cannot see:
 * - A container was restarted after its task had terminated.
 * - A container still uses the volume of a service that was removed and created again.
 * - A database server is still stopping, which the managers do not know because they were restored from a backup.
 *   The node's write `records` say which directories have a database's files.
 */
export function mustAwaitTask(
  task: Task,
  previous: Task,
  previousState: Task['status']['state'],
  records: readonly WriteRecord[],
): boolean {
  if (task.id === previous.id) return false;
  const node = makeNode({ description: { write_records: [...records] } });
  if (findMountOverlaps(toWorkload(task), toWorkload(previous), node).some(isConflict)) return true;
  if (task.service_name !== previous.service_name) return false;
  if (task.service_id === previous.service_id) return task.slot === previous.slot && isTerminal(previousState);
  const used = new Set(listWritableSources(previous));
  return listWritableSources(task).some((source) => used.has(source));
}

/** Returns the volumes and bind mounts on this node that the task can write to. */
function listWritableSources({ slot, spec }: Task): string[] {
  const isWritableSource = ({ type, source, read_only }: Mount): boolean =>
    (type === 'volume' || type === 'bind') && source !== '' && !read_only;
  return spec.container_spec.mounts.filter(isWritableSource).map(({ type, source }) => {
    const perTask = source.includes('{{') ? String(slot) : ''; // a template: each slot may have its own
    return `${type} ${source} ${perTask}`;
  });
}

/**
 * Two checks that protect data directories, run just before a container starts because they need what only this node
 * knows: no second database server may use the same directory, and no task may start on older data than its service has
 * already written.
 */
import { swarmError } from '../../lib/errors.js';
import { formatDirectory } from '../../model/directories/directory.js';
import { describeOlderData } from '../../model/directories/older-data-text.js';
import { findOlderData, listUnaccepted } from '../../model/directories/older-data.js';
import { toWorkload, findMountOverlaps, isConflict, type Workload } from '../../model/directories/sharing.js';
import { hasState } from '../../model/directories/state.js';
import { makeTask } from '../../proto/objects.js';
import type { Task, WriteRecord } from '../../proto/types.js';
import type { Engine, RunningContainerInfo } from '../engine/engine.js';

/**
 * Throws DIRECTORY_IN_USE while a server that the managers do not know uses the task's data directory: a Docker Compose
 * container, or a task of a swarm whose state was lost. `isTaskContainer` says whether a container belongs to a task of
 * this node.
 */
export async function checkNoForeignServer(
  task: Task,
  engine: Pick<Engine, 'listRunningContainers'>,
  isTaskContainer: (containerId: string) => boolean,
): Promise<void> {
  const workload = toWorkload(task);
  if (!workload.mounts.some(({ dataPath, expanded }) => dataPath !== undefined || hasState('copy', expanded))) return;
  for (const container of await engine.listRunningContainers((id) => !isTaskContainer(id))) {
    const overlap = findMountOverlaps(workload, describeContainer(container)).find((each) => isConflict(each));
    if (overlap)
      throw swarmError('DIRECTORY_IN_USE', {
        directory: formatDirectory(overlap.own.named),
        container: container.name,
      });
  }
}

/**
 * Describes a running container as a `Workload` (what it runs and what it mounts), so that it can be compared with a
 * task.
 */
function describeContainer({ name, image, command, env, mounts }: RunningContainerInfo): Workload {
  return toWorkload(makeTask({ service_name: name, spec: { container_spec: { image, args: command, env, mounts } } }));
}

/**
 * Throws OLDER_DATA if this node has a record of newer data that the task's service has not given up. The managers may
 * have assigned the task without knowing the record.
 */
export function checkNoNewerWrites(task: Task, records: readonly WriteRecord[]): void {
  if (task.run) return;
  const own = records.flatMap((record) => (record.service === task.service_name ? { ...record, node: '' } : []));
  const [olderData] = listUnaccepted(findOlderData(task, { own, dataEpoch: task.data_epoch }), task);
  if (olderData) throw swarmError('OLDER_DATA', { changes: describeOlderData(olderData) });
}

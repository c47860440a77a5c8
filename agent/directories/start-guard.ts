/** Checks the rules of data directories just before a container starts, with what only this node knows. */
import { swarmError } from '../../lib/errors.js';
import { formatDirectory } from '../../model/directories/directory.js';
import { describeOlderData, findOlderData } from '../../model/directories/older-data.js';
import { describeWorkload, findOverlaps, hasServerData, type Workload } from '../../model/directories/sharing.js';
import { makeTask } from '../../proto/objects.js';
import type { Task, WriteRecord } from '../../proto/types.js';
import type { Engine, RunningContainer } from '../engine/engine.js';

/**
 * Throws DIRECTORY_IN_USE while a server of which the managers know nothing has the task's data directory: a container
 * of Docker Compose, or the task of a swarm whose state was lost. `isTask`: the container belongs to a task of this node.
 */
export async function checkNoForeignServer(
  task: Task,
  engine: Pick<Engine, 'listRunningContainers'>,
  isTask: (containerId: string) => boolean,
): Promise<void> {
  const own = describeWorkload(task);
  if (!hasServerData(own) || own.server?.kind.mayBeCache) return;
  for (const container of await engine.listRunningContainers((id) => !isTask(id))) {
    const overlap = findOverlaps(own, describeContainer(container)).find(
      ({ verdict }) => verdict === 'server' || verdict === 'copy',
    );
    if (overlap)
      throw swarmError('DIRECTORY_IN_USE', {
        directory: formatDirectory(overlap.own.named),
        container: container.name,
      });
  }
}

function describeContainer({ name, image, words, env, mounts }: RunningContainer): Workload {
  return describeWorkload(
    makeTask({ service_name: name, spec: { container_spec: { image, args: words, env, mounts } } }),
  );
}

/** Throws OLDER_DATA for a task that was assigned without knowing the records, as by managers that were restored since. */
export function checkNoNewerWrites(task: Task, records: readonly WriteRecord[]): void {
  if (task.run) return;
  const own = records.filter(({ service }) => service === task.service_name);
  const found = findOlderData(
    task,
    own.map((record) => ({ ...record, node: '' })),
  ).find(({ isData, newer }) => isData && newer.epoch > task.data_epoch);
  if (found) throw swarmError('OLDER_DATA', { changes: describeOlderData(found) });
}

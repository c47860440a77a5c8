/**
 * A reader follows its volume's writers. With `x-on-loss: empty`, a task may run away from the true copy, on a "forked"
 * one, so the services of a volume can get separated. A task that only reads has nothing of its own in any copy. So it
 * never decides which copy is the true one, and it belongs on a node with a writer. Placement, moves and `swarm status`
 * all apply this rule. Pure.
 */
import type { Service, Task, Volume } from '../../proto/types.js';
import { isJob } from '../service/mode.js';
import { isDesiredToRun } from '../task/state.js';
import { findCopyOnNode, isForkedCopy } from './copies.js';
import { listNodeIndependentVolumeNames, writesToVolume } from './names.js';
import { buildFirstSlotTask } from './policy.js';

/** Jobs and one-off tasks come and go, so they neither follow others nor are followed. */
const isLongRunning = ({ job_iteration, run }: Task): boolean => job_iteration === null && !run;

/**
 * Returns the nodes on which `reader` sees what the volume's writers write, the true copy first. While no writer has a
 * node, that is the node of the true copy. The result is empty if the task follows nobody: it writes itself, or no
 * service of the volume does. `tasks` must include those of the volume's services that mount it.
 */
export function listNodesToFollow(
  reader: Task,
  volume: Volume,
  tasks: Iterable<Task>,
  services: { byName(name: string): Service | undefined },
): string[] {
  const { name, node_id: trueNodeId } = volume;
  if (trueNodeId === '' || !isLongRunning(reader) || writesToVolume(reader, name)) return [];
  if (!listNodeIndependentVolumeNames(reader).includes(name)) return [];
  const writers = [...tasks]
    .filter((task) => isDesiredToRun(task) && isLongRunning(task) && volume.services.includes(task.service_name))
    .filter((task) => writesToVolume(task, name));
  const hasWritingSpec = (service: Service | undefined): boolean =>
    service !== undefined &&
    !isJob(service.spec) &&
    writesToVolume({ ...buildFirstSlotTask(service.spec, service.id), slot: reader.slot }, name);
  if (writers.length === 0 && !volume.services.some((each) => hasWritingSpec(services.byName(each)))) return [];
  // A writer that waits for a node will most likely return to its last one.
  const nodeIds = new Set(writers.map(({ node_id, data_node_id }) => node_id || data_node_id));
  const forks = [...nodeIds].filter((id) => isForkedCopy(findCopyOnNode(volume, id)));
  return forks.length === 0 || nodeIds.has(trueNodeId) ? [trueNodeId, ...forks] : forks;
}

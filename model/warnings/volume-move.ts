/**
 * Warns about the host folders and local volumes that stay behind when a volume is moved to another node, and its tasks
 * move with it.
 */
import { SwarmError } from '../../lib/errors.js';
import { shellQuote } from '../../lib/shell-quote.js';
import type { MoveVolumeRequest } from '../../proto/gen/swarm/v1/MoveVolumeRequest.js';
import type { Node, Task, Volume } from '../../proto/types.js';
import type { ClusterAccess } from '../cluster-access.js';
import { getNodeName } from '../node/name.js';
import { listLocalVolumes, expandVolumeName } from '../service/local-volumes.js';
import { formatTaskName } from '../task/name.js';
import { resolveNodeIndependentVolumeName } from '../volume/names.js';
import { listLeftFolderWarnings, type TaskDeparture } from './host-folders.js';
import { hasLocalData } from './volume-context.js';

export interface PlannedVolumeMove extends Pick<TaskDeparture, 'isDataElsewhere'> {
  from: Node;
  /** The name of the new node. Undefined if the managers choose one when the move starts. */
  to: string | undefined;
  /** The tasks that move with the volumes. */
  tasks: readonly Task[];
  /** The volumes that move. */
  moving: readonly Volume[];
  /** All volumes of the cluster, whether they move or not. */
  volumes: { byName(name: string): Iterable<Volume> };
}

export function listMoveWarnings(move: PlannedVolumeMove): string[] {
  const { from, to = 'NODE', tasks, isDataElsewhere } = move;
  const tasksByService = [...Map.groupBy(tasks, ({ service_name }) => service_name).values()];
  const node = getNodeName(from);
  return [
    ...tasksByService.flatMap((serviceTasks) =>
      listLeftFolderWarnings({ tasks: serviceTasks, from, to, isDataElsewhere }),
    ),
    ...tasks.flatMap((task) =>
      listStayingVolumes(task, move).map(
        (name) =>
          `${formatTaskName(task)} moves away from ${node}, but its local volume ${name} stays there. ` +
          `To copy it, use "swarm volume cp ${shellQuote(`${node}:${name}`)} ${shellQuote(`${to}:`)}"`,
      ),
    ),
  ];
}

/**
 * Returns the names of the task's local volumes that stay on the old node. A move only includes volumes that tie a task
 * to their node. So a volume stays if all replicas mount it, or if it is named after the node.
 *
 * A volume whose name differs for each task is not reported, since the next task would not get it anyway. Expanding the
 * name with two made-up task ids detects that.
 */
function listStayingVolumes(task: Task, { from, moving, volumes }: PlannedVolumeMove): string[] {
  return listLocalVolumes(task.spec).flatMap((source) => {
    const [name = source, nameForNextTask] = ['a', 'b'].map((id) => expandVolumeName(source, { ...task, id }, from));
    if (name !== nameForNextTask || moving.some((volume) => volume.name === name)) return [];
    const hasDataOnNode = (volume: Volume): boolean => volume.node_id === from.id && hasLocalData(volume);
    return resolveNodeIndependentVolumeName(source, task) === undefined || [...volumes.byName(name)].some(hasDataOnNode)
      ? [name]
      : [];
  });
}

/**
 * Asks the managers for the warnings about these moves. A rejection is ignored here, since it is reported when the move
 * is requested.
 */
export async function fetchMoveWarnings(
  { cluster, call }: ClusterAccess<'previewMove'>,
  requests: readonly MoveVolumeRequest[],
): Promise<string[]> {
  const warnings = new Set<string>();
  for (const request of requests) {
    try {
      for (const warning of (await cluster.previewMove(request, call)).warnings) warnings.add(warning);
    } catch (error) {
      if (!(error instanceof SwarmError) || error.retryable) throw error;
    }
  }
  return [...warnings];
}

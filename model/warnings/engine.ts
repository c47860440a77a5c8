/** Summarizes the warnings that engines returned when they created the containers of tasks. */
import { formatShortList } from '../../lib/short-list.js';
import { isDesiredToRun } from '../task/state.js';
import type { Task } from '../../proto/types.js';

/** A line names at most this many nodes. */
const MAX_NODES_SHOWN = 3;

/** Returns one line for each service and warning, with the nodes that it came from. Replaced tasks do not count. */
export function listEngineWarnings(tasks: Iterable<Task>, getNodeLabel: (id: string) => string): string[] {
  const groups = new Map<string, { service: string; warning: string; nodes: Set<string> }>();
  for (const task of tasks) {
    const { warning } = task.status;
    if (warning === '' || !isDesiredToRun(task)) continue;
    const key = `${task.service_id} ${warning}`;
    const group = groups.getOrInsertComputed(key, () => ({
      service: task.service_name || task.service_id,
      warning,
      nodes: new Set(),
    }));
    group.nodes.add(getNodeLabel(task.node_id));
  }
  return [...groups.values()]
    .map(
      ({ service, warning, nodes }) =>
        `${service}: the engine on ${formatShortList([...nodes].sort(), MAX_NODES_SHOWN)} says: ${warning}`,
    )
    .sort();
}

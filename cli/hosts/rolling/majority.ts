/** Whether the swarm can spare a manager for a restart. Pure. */
import { nodeName } from '../../../model/node/name.js';
import type { Node } from '../../../proto/types.js';
import { managersOf, type SwarmView } from '../view.js';

/**
 * Returns why a node must not restart now, or undefined. One or two managers always pause changes with a restart, so
 * only missing ones count. `expected`: ids of managers that count as present.
 */
export function majorityObstacle(view: SwarmView, node: Node, expected: readonly string[] = []): string | undefined {
  const managers = managersOf(view);
  if (!managers.some(({ id }) => id === node.id)) return undefined;
  const missing = managers.filter(
    ({ id, manager_status: status }) =>
      id !== node.id && !expected.includes(id) && !status?.leader && status?.reachability !== 'reachable',
  );
  if (missing.length === 0 || managers.length - missing.length - 1 > managers.length / 2) return undefined;
  const names = missing.map(nodeName).join(', ');
  return `Without ${names}, a restart of another manager would cost the majority of the ${managers.length} managers. Bring back or remove what is missing first.`;
}

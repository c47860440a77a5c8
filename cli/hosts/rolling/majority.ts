/** Checks whether the managers keep their quorum if one of them restarts. No I/O. */
import { nodeName } from '../../../model/node/name.js';
import type { Node } from '../../../proto/types.js';
import { managersOf, type SwarmView } from '../view.js';

/**
 * Returns why a node must not restart now, or undefined. With one or two managers, a restart always pauses changes, so
 * a restart is refused only if other managers are unreachable. The managers in `assumedHealthy` count as reachable.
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

/** Checks whether the managers keep their quorum if one of them restarts. No I/O. */
import { getNodeName } from '../../../model/node/name.js';
import type { Node } from '../../../proto/types.js';
import { listManagers, type SwarmView } from '../view.js';

/**
 * Returns why a node must not restart now, or undefined if it may. A restart is always allowed while all other managers
 * are reachable, because a cluster with one or two managers cannot avoid losing its quorum during a restart. The
 * managers in `assumedHealthy` count as reachable.
 */
export function findQuorumObstacle(
  view: SwarmView,
  node: Node,
  assumedHealthy: readonly string[] = [],
): string | undefined {
  const managers = listManagers(view);
  if (!managers.some(({ id }) => id === node.id)) return undefined;
  const unreachableManagers = managers.filter(
    ({ id, manager_status: status }) =>
      id !== node.id && !assumedHealthy.includes(id) && !status?.leader && status?.reachability !== 'reachable',
  );
  if (unreachableManagers.length === 0 || managers.length - unreachableManagers.length - 1 > managers.length / 2)
    return undefined;
  const names = unreachableManagers.map(getNodeName).join(', ');
  return `Without ${names}, a restart of another manager would cost the majority of the ${managers.length} managers. Bring back or remove what is missing first.`;
}

/** Decides whether a node is healthy, for the commands that add, upgrade and reboot hosts. No I/O. */
import { getNodeReason } from '../../model/reasons.js';
import type { LocalStatus } from '../../proto/gen/swarm/v1/LocalStatus.js';
import type { Node } from '../../proto/types.js';

/** Returns the problem that the managers see with a node, or undefined if the node works in its role. */
export function findProblemSeenByManagers({ spec, status, manager_status }: Node): string | undefined {
  if (status.state !== 'ready')
    return `the managers see it as ${status.state}${status.message && ` (${status.message})`}`;
  const reason = getNodeReason(status);
  if (reason === 'busy' || reason === 'restarting' || reason === 'unreachable')
    return 'its agent does not answer the managers';
  if (spec.role !== 'manager' || manager_status?.leader || manager_status?.reachability === 'reachable')
    return undefined;
  return 'the other managers do not reach its manager';
}

/** Returns the problem that a node's own daemon reports, or undefined. */
export function findProblemReportedByNode({ state, error, role, manager }: LocalStatus): string | undefined {
  const reason = error && `: ${error}`;
  if (state === 'locked') return 'its manager is locked';
  if (state === 'error') return `its swarmd cannot take part in the swarm${reason}`;
  if (state !== 'active') return `its swarmd is ${state}`;
  if (role !== 'manager') return undefined;
  if (!manager) return `its manager does not run${reason}`;
  if (!manager.quorum) return 'its manager knows no leader';
  return manager.voter ? undefined : 'its manager is still copying the state';
}

/**
 * Returns why a node is not healthy after its restart with `build` (an exact version of swarm-ts), or undefined if it
 * is healthy. `before` is the node before the restart. Network problems that already existed then are not blamed on the
 * build.
 */
export function findProblemAfterRestart(
  build: string,
  status: LocalStatus,
  node: Node,
  before: Node,
): string | undefined {
  if (status.version !== build) return `it runs ${status.version}`;
  const healthProblem = findProblemReportedByNode(status) ?? findProblemSeenByManagers(node);
  if (healthProblem !== undefined) return healthProblem;
  // Until the node reports the new build, the managers' view describes the daemon from before the restart.
  if (node.description?.swarm_version !== build) return 'it has not reported to the managers';
  for (const kind of ['network_problem', 'encryption_problem'] as const) {
    const problem = node.description[kind];
    if (problem !== '' && !before.description?.[kind]) return `its networks do not work: ${problem}`;
  }
  return undefined;
}

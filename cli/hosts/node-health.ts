/** Decides whether a node is healthy. Pure. */
import { nodeReason } from '../../model/reasons.js';
import type { LocalStatus } from '../../proto/gen/swarm/v1/LocalStatus.js';
import type { Node } from '../../proto/types.js';

/** Returns what the managers find wrong with a node, or undefined if it does its work in its role. */
export function problemSeenByManagers({ spec, status, manager_status }: Node): string | undefined {
  if (status.state !== 'ready')
    return `the managers see it as ${status.state}${status.message && ` (${status.message})`}`;
  const reason = nodeReason(status);
  if (reason === 'busy' || reason === 'restarting' || reason === 'unreachable')
    return 'its agent does not answer the managers';
  if (spec.role !== 'manager' || manager_status?.leader || manager_status?.reachability === 'reachable')
    return undefined;
  return 'the other managers do not reach its manager';
}

/** Returns what a node's own daemon finds wrong, or undefined. */
export function problemReportedByNode({ state, error, role, manager }: LocalStatus): string | undefined {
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
 * Returns why a node is not healthy with a build after its restart, or undefined if it is. `before`: the node before the
 * restart. Networks that did not work then are not held against the build.
 */
export function problemAfterRestart(build: string, status: LocalStatus, node: Node, before: Node): string | undefined {
  if (status.version !== build) return `it runs ${status.version}`;
  const trouble = problemReportedByNode(status) ?? problemSeenByManagers(node);
  if (trouble !== undefined) return trouble;
  // Until then, what the managers say is about the daemon before the restart.
  if (node.description?.swarm_version !== build) return 'it has not reported to the managers';
  for (const kind of ['network_problem', 'encryption_problem'] as const) {
    const problem = node.description[kind];
    // Before 0.22.0, only a shortcoming said that the kernel has no VXLAN.
    const wasKnown =
      before.description?.[kind] || before.description?.shortcomings.some((line) => line.startsWith('vxlan:'));
    if (problem !== '' && !wasKnown) return `its networks do not work: ${problem}`;
  }
  return undefined;
}

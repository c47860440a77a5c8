/**
 * The planning that rolling upgrades and rolling reboots share. Both take nodes through a restart one at a time. No
 * I/O.
 */
import { compareNaturally } from '../../../lib/human.js';
import { getNodeName } from '../../../model/node/name.js';
import type { LocalStatus } from '../../../proto/gen/swarm/v1/LocalStatus.js';
import type { Node } from '../../../proto/types.js';
import { SSH_LABEL } from '../address.js';
import { listManagers, type SwarmView } from '../view.js';
import { findQuorumObstacle } from './majority.js';

/**
 * What was found on a node's host, or why it could not be inspected. `survey` has the facts that the upgrade or the
 * reboot needs. `status` is undefined if the host's daemon does not respond.
 */
export type HostInspection<Survey> = { failure: string } | { survey: Survey; status: LocalStatus | undefined };

export interface RollingStep {
  /** The node as it was when the plan was made. */
  node: Node;
  /** Whether an earlier, interrupted run of the command has begun this step. */
  isBegun: boolean;
  /** Whether the command itself runs on the node's host, and does not survive the step. */
  endsCommand?: boolean;
}

export interface RollingPlan<T> {
  /** In order of execution, unless the leader changes in the meantime. */
  steps: T[];
  /** Reasons why the plan cannot be run. */
  obstacles: string[];
}

/** `planNode` returns a node's step, an obstacle as text, or undefined if there is nothing to do. */
export function planSteps<T extends RollingStep>(
  view: SwarmView,
  planNode: (node: Node) => T | string | undefined,
): RollingPlan<T> {
  const steps: T[] = [];
  const obstacles: string[] = [];
  for (const node of view.nodes) {
    const outcome = planNode(node);
    if (typeof outcome === 'string') obstacles.push(`${getNodeName(node)}: ${outcome}`);
    else if (outcome) steps.push(outcome);
  }
  if (obstacles.length > 0) obstacles.push('To leave a node as it is, add --skip NODE.');
  // A manager whose step has begun counts as reachable, since it will be healthy again before the next manager
  // restarts.
  const begun = steps.filter(({ isBegun }) => isBegun).map(({ node }) => node.id);
  const [quorumObstacle] = steps.flatMap(({ node, isBegun }) =>
    isBegun ? [] : (findQuorumObstacle(view, node, begun) ?? []),
  );
  if (quorumObstacle !== undefined) obstacles.push(quorumObstacle);
  return { steps: sortSteps(steps, view), obstacles };
}

/** Returns a successful inspection, or else an obstacle: the host was unreachable, or is not this node's host. */
export function validateInspection<Survey>(
  node: Node,
  inspection: HostInspection<Survey>,
): Exclude<HostInspection<Survey>, { failure: string }> | string {
  const relabel = `swarm node update --label-add ${SSH_LABEL}=ssh://USER@HOST ${node.id}`;
  if ('failure' in inspection) {
    const advice =
      node.status.state === 'down'
        ? 'The node is down: bring it back, or leave it out with --skip.'
        : `If it has another address, run: ${relabel}`;
    return `${inspection.failure}\n${advice}`;
  }
  const { status } = inspection;
  const isOtherHost = status?.state === 'inactive' || (status?.state === 'active' && status.node_id !== node.id);
  return isOtherHost ? `the host at its address is not this node. Run: ${relabel}` : inspection;
}

/**
 * Sorts steps: begun steps, followers, the leader, workers. The host on which this command runs comes last if the
 * command does not survive that step.
 */
export function sortSteps<T extends RollingStep>(steps: readonly T[], { nodes }: SwarmView): T[] {
  const leader = nodes.find(({ manager_status }) => manager_status?.leader)?.id;
  const rank = ({ node, isBegun, endsCommand }: RollingStep): number => {
    if (isBegun) return 0;
    if (endsCommand) return 4;
    if (node.spec.role === 'worker') return 3;
    return node.id === leader ? 2 : 1;
  };
  return steps.toSorted((a, b) => rank(a) - rank(b) || compareNaturally(getNodeName(a.node), getNodeName(b.node)));
}

/** Returns a warning if a manager restarts in a swarm that has too few managers to keep its quorum. */
export function listQuorumLossWarnings(steps: readonly RollingStep[], view: SwarmView): string[] {
  const { length } = listManagers(view);
  if (length > 2 || !steps.some(({ node }) => node.spec.role === 'manager')) return [];
  const managerCount = length === 1 ? 'one manager' : 'two managers';
  return [`With ${managerCount}, changes of the swarm pause while a manager restarts.`];
}

export const formatStepRole = ({ node }: RollingStep): string =>
  node.manager_status?.leader ? 'leader' : node.spec.role;

/**
 * The planning that rolling upgrades and rolling reboots share. Both take nodes through a restart one at a time. No
 * I/O.
 */
import { naturalOrder } from '../../../lib/human.js';
import { nodeName } from '../../../model/node/name.js';
import type { LocalStatus } from '../../../proto/gen/swarm/v1/LocalStatus.js';
import type { Node } from '../../../proto/types.js';
import { SSH_LABEL } from '../address.js';
import { managersOf, type SwarmView } from '../view.js';
import { majorityObstacle } from './majority.js';

/** What was found on a node's host. `status` is undefined if the host's daemon does not respond. */
export type Visit<Survey> = { failure: string } | { survey: Survey; status: LocalStatus | undefined };

export interface NodeStep {
  /** The node as it was when the plan was made. */
  node: Node;
  /** Whether an earlier, interrupted run has begun this step. */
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
export function planSteps<T extends NodeStep>(
  view: SwarmView,
  stepOf: (node: Node) => T | string | undefined,
): RollingPlan<T> {
  const steps: T[] = [];
  const obstacles: string[] = [];
  for (const node of view.nodes) {
    const outcome = stepOf(node);
    if (typeof outcome === 'string') obstacles.push(`${nodeName(node)}: ${outcome}`);
    else if (outcome) steps.push(outcome);
  }
  if (obstacles.length > 0) obstacles.push('To leave a node as it is, add --skip NODE.');
  // A manager whose step has begun counts as reachable, since it will be healthy again before the next manager
  // restarts.
  const begun = steps.filter(({ isBegun }) => isBegun).map(({ node }) => node.id);
  const [majority] = steps.flatMap(({ node, isBegun }) => (isBegun ? [] : (majorityObstacle(view, node, begun) ?? [])));
  if (majority !== undefined) obstacles.push(majority);
  return { steps: inOrder(steps, view), obstacles };
}

/** Returns a successful inspection, or else an obstacle: the host was unreachable, or is not this node's host. */
export function foundOn<Survey>(
  node: Node,
  visit: Visit<Survey>,
): Exclude<Visit<Survey>, { failure: string }> | string {
  const relabel = `swarm node update --label-add ${SSH_LABEL}=ssh://USER@HOST ${node.id}`;
  if ('failure' in visit) {
    const advice =
      node.status.state === 'down'
        ? 'The node is down: bring it back, or leave it out with --skip.'
        : `If it has another address, run: ${relabel}`;
    return `${visit.failure}\n${advice}`;
  }
  const { status } = visit;
  const isOther = status?.state === 'inactive' || (status?.state === 'active' && status.node_id !== node.id);
  return isOther ? `the host at its address is not this node. Run: ${relabel}` : visit;
}

/** Sorts steps: begun steps, followers, the leader, workers. A step that ends the command comes last. */
export function inOrder<T extends NodeStep>(steps: readonly T[], { nodes }: SwarmView): T[] {
  const leader = nodes.find(({ manager_status }) => manager_status?.leader)?.id;
  const rank = ({ node, isBegun, endsCommand }: NodeStep): number => {
    if (isBegun) return 0;
    if (endsCommand) return 4;
    if (node.spec.role === 'worker') return 3;
    return node.id === leader ? 2 : 1;
  };
  return steps.toSorted((a, b) => rank(a) - rank(b) || naturalOrder(nodeName(a.node), nodeName(b.node)));
}

/** Returns a warning if a manager restarts in a swarm that has too few managers to keep its quorum. */
export function pauseWarning(steps: readonly NodeStep[], view: SwarmView): string[] {
  const { length } = managersOf(view);
  if (length > 2 || !steps.some(({ node }) => node.spec.role === 'manager')) return [];
  const has = length === 1 ? 'one manager' : 'two managers';
  return [`With ${has}, changes of the swarm pause while a manager restarts.`];
}

export const roleOf = ({ node }: NodeStep): string => (node.manager_status?.leader ? 'leader' : node.spec.role);

/** The plan of an upgrade, as data. Pure. */
import { bytesSize, naturalOrder } from '../../../lib/human.js';
import { limits } from '../../../lib/limits.js';
import { nodeName } from '../../../model/node/name.js';
import type { LocalStatus } from '../../../proto/gen/swarm/v1/LocalStatus.js';
import type { Node } from '../../../proto/types.js';
import { SSH_LABEL } from '../address.js';
import type { Survey } from '../installer/requests.js';
import { isOlder, type Release } from '../release.js';
import { managersOf, type SwarmView } from '../view.js';
import { troubleSeen, troubleTold } from '../well.js';
import { majorityObstacle } from './majority.js';

/** What was found on the host of a node. `status` is undefined if its daemon does not answer. */
export type Visit = { failure: string } | { survey: Survey; status: LocalStatus | undefined };

export interface Step {
  /** As it was when the plan was made. */
  node: Node;
  from: Release;
  /** An earlier run has begun this step. */
  isBegun: boolean;
  /** The id of the node that has the files of `from`: this one, or else a manager. Undefined: there is no way back. */
  oldFilesOn: string | undefined;
}

export interface Plan {
  target: Release;
  /** In their order, unless another manager takes the lead meanwhile. */
  steps: Step[];
  /** Why the upgrade cannot begin. */
  obstacles: string[];
  /** What the user should know first. */
  warnings: string[];
}

export interface Findings {
  view: SwarmView;
  /** By node id. Nodes without one are left as they are. */
  visits: ReadonlyMap<string, Visit>;
  target: Release;
  /** The size of the unpacked package. */
  bytes: number;
}

export function planUpgrade(findings: Findings): Plan {
  const { view, visits, target } = findings;
  const steps: Step[] = [];
  const obstacles: string[] = [];
  for (const node of view.nodes) {
    const visit = visits.get(node.id);
    const outcome = visit && stepFor(node, visit, findings);
    if (typeof outcome === 'string') obstacles.push(`${nodeName(node)}: ${outcome}`);
    else if (outcome) steps.push(outcome);
  }
  if (obstacles.length > 0) obstacles.push('To leave a node as it is, add --skip NODE.');
  // A manager whose step has begun is well or put back before the next one restarts.
  const begun = steps.filter(({ isBegun }) => isBegun).map(({ node }) => node.id);
  const [majority] = steps.flatMap(({ node, isBegun }) => (isBegun ? [] : (majorityObstacle(view, node, begun) ?? [])));
  if (majority !== undefined) obstacles.push(majority);
  return { target, steps: inOrder(steps, view), obstacles, warnings: warningsOf(steps, findings) };
}

/** Returns why the target is no upgrade, or undefined. */
export function olderThanSwarm(target: Release, { nodes, level }: SwarmView): string | undefined {
  const newer = nodes.find((node) => isOlder(target.build, node.description?.swarm_version ?? ''));
  const why = newer
    ? `${nodeName(newer)} runs ${newer.description?.swarm_version ?? ''}`
    : level > target.level && `the swarm has feature level ${level}`;
  return why ? `${target.build} is an older version: ${why}. Only a backup leads back to one.` : undefined;
}

/** Returns the node's step, an obstacle, or undefined if there is nothing to do. */
function stepFor(node: Node, visit: Visit, { view, target, bytes, visits }: Findings): Step | string | undefined {
  const relabel = `swarm node update --label-add ${SSH_LABEL}=ssh://USER@HOST ${node.id}`;
  if ('failure' in visit) return `${visit.failure}\nIf it has another address, run: ${relabel}`;
  const { survey, status } = visit;
  if (status?.state === 'inactive' || (status?.state === 'active' && status.node_id !== node.id))
    return `the host at its address is not this node. Run: ${relabel}`;

  const trouble = status ? (troubleTold(status) ?? troubleSeen(node)) : 'its swarmd does not answer';
  const runs = status?.version ?? '';
  // The note on the host is outdated if somebody has since installed a third version by hand.
  const begunFrom = trouble !== undefined || runs === target.build ? survey.upgradingFrom : undefined;
  if (!begunFrom && runs === target.build) return undefined;
  if (!begunFrom && trouble !== undefined) return `${trouble}.`;
  if (survey.obstacle !== undefined) return `${survey.obstacle}. Upgrade it by hand.`;
  const lack = runs === target.build ? undefined : lackOfRoom(survey, bytes);
  if (lack !== undefined) return lack;

  const from = begunFrom ?? { build: runs, level: node.description?.feature_level ?? 0 };
  const hasOld = (id: string): boolean => {
    const there = visits.get(id);
    return there !== undefined && 'survey' in there && there.survey.builds.includes(from.build);
  };
  // A worker must never supply the programs of another host.
  const oldFilesOn = [node, ...managersOf(view)].map(({ id }) => id).find(hasOld);
  return { node, from, isBegun: begunFrom !== undefined, oldFilesOn };
}

function lackOfRoom({ room }: Survey, bytes: number): string | undefined {
  // Both may be on one disk.
  const needed = limits.disk_free_least_bytes + 2 * bytes;
  const short = Object.values(room).find((place) => place.bytes < needed);
  return short && `only ${bytesSize(short.bytes)} are free for ${short.folder}, and ${bytesSize(needed)} are needed.`;
}

/** Sorts steps: those that have begun, followers, the leader, workers. */
export function inOrder(steps: readonly Step[], { nodes }: SwarmView): Step[] {
  const leader = nodes.find(({ manager_status }) => manager_status?.leader)?.id;
  const rank = ({ node, isBegun }: Step): number => {
    if (isBegun) return 0;
    if (node.spec.role === 'worker') return 3;
    return node.id === leader ? 2 : 1;
  };
  return steps.toSorted((a, b) => rank(a) - rank(b) || naturalOrder(nodeName(a.node), nodeName(b.node)));
}

function warningsOf(steps: readonly Step[], { view, target }: Findings): string[] {
  const warnings: string[] = [];
  const managers = managersOf(view);
  const isLeftOld = ({ id, description }: Node): boolean =>
    (description?.feature_level ?? 0) < target.level && !steps.some(({ node }) => node.id === id);
  if (steps.some(({ node }) => node.spec.role === 'manager')) {
    if (managers.length <= 2) {
      const has = managers.length === 1 ? 'one manager' : 'two managers';
      warnings.push(`With ${has}, changes of the swarm pause while a manager restarts. Containers keep running.`);
    }
    if (view.level < target.level && !managers.some(isLeftOld)) {
      warnings.push(
        `With the last manager, the feature level rises from ${view.level} to ${target.level}. From then on, only the backup leads back.`,
      );
    }
  }
  for (const { node, from, oldFilesOn } of steps) {
    if (oldFilesOn !== undefined) continue;
    warnings.push(`${nodeName(node)} cannot go back to ${from.build}: neither it nor a manager has those files.`);
  }
  return warnings;
}

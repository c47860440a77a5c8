/** Plans a rolling upgrade: which nodes are upgraded, in which order, and what prevents that. No I/O. */
import { bytesSize } from '../../../lib/human.js';
import { limits } from '../../../lib/limits.js';
import { nodeName } from '../../../model/node/name.js';
import type { Node } from '../../../proto/types.js';
import type { Survey } from '../installer/requests.js';
import { isOlder, type Release } from '../release.js';
import {
  foundOn,
  pauseWarning,
  planSteps,
  type NodeStep,
  type RollingPlan,
  type Visit as VisitWith,
} from '../rolling/plan.js';
import { managersOf, type SwarmView } from '../view.js';
import { problemSeenByManagers, problemReportedByNode } from '../node-health.js';

/** `runtime` describes the Node.js that the host would get. */
type Found = Survey & { runtime?: string | undefined };
export type Visit = VisitWith<Found>;

export interface Step extends NodeStep {
  from: Release;
  /**
   * The id of the node that has the files of the `from` release: this node, or else a manager. Undefined if a rollback
   * is impossible.
   */
  oldFilesOn: string | undefined;
  runtime: string | undefined;
}

export interface Plan extends RollingPlan<Step> {
  target: Release;
  /** What the user should know before confirming. */
  warnings: string[];
}

export interface Findings {
  view: SwarmView;
  /** What was found on each host, keyed by node id. Nodes without an entry are not upgraded. */
  visits: ReadonlyMap<string, Visit>;
  target: Release;
  /** The size of the unpacked package. */
  bytes: number;
}

export function planUpgrade(findings: Findings): Plan {
  const { view, visits, target } = findings;
  const { steps, obstacles } = planSteps(view, (node) => {
    const visit = visits.get(node.id);
    return visit && stepFor(node, visit, findings);
  });
  return { target, steps, obstacles, warnings: warningsOf(steps, findings) };
}

/** Returns a message if the target would be a downgrade, or else undefined. */
export function olderThanSwarm(target: Release, { nodes, level }: SwarmView): string | undefined {
  const newer = nodes.find((node) => isOlder(target.build, node.description?.swarm_version ?? ''));
  const why = newer
    ? `${nodeName(newer)} runs ${newer.description?.swarm_version ?? ''}`
    : level > target.level && `the swarm has feature level ${level}`;
  return why ? `${target.build} is an older version: ${why}. A downgrade requires restoring a backup.` : undefined;
}

/** Returns the node's step, an obstacle as text, or undefined if there is nothing to do. */
function stepFor(node: Node, visit: Visit, { view, target, bytes, visits }: Findings): Step | string | undefined {
  const found = foundOn(node, visit);
  if (typeof found === 'string') return found;
  const { survey, status } = found;
  const trouble = status
    ? (problemReportedByNode(status) ?? problemSeenByManagers(node))
    : 'its swarmd does not answer';
  const runs = status?.version ?? '';
  // The host's record of an unfinished upgrade is stale if somebody has since installed a third version by hand.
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
  return { node, from, isBegun: begunFrom !== undefined, oldFilesOn, runtime: survey.runtime };
}

function lackOfRoom({ room, runtime }: Found, bytes: number): string | undefined {
  // The programs and the state may share one disk, so each must have room for everything.
  const needed = limits.disk_free_least_bytes + 2 * bytes + (runtime === undefined ? 0 : limits.nodejs_bytes_max);
  const short = Object.values(room).find((place) => place.bytes < needed);
  return short && `only ${bytesSize(short.bytes)} are free for ${short.folder}, and ${bytesSize(needed)} are needed.`;
}

function warningsOf(steps: readonly Step[], { view, target }: Findings): string[] {
  const warnings = pauseWarning(steps, view).map((pause) => `${pause} Containers keep running.`);
  const managers = managersOf(view);
  const isLeftOld = ({ id, description }: Node): boolean =>
    (description?.feature_level ?? 0) < target.level && !steps.some(({ node }) => node.id === id);
  const hasManager = steps.some(({ node }) => node.spec.role === 'manager');
  if (hasManager && view.level < target.level && !managers.some(isLeftOld)) {
    warnings.push(
      `With the last manager, the feature level rises from ${view.level} to ${target.level}. From then on, a downgrade requires the backup.`,
    );
  }
  for (const { node, from, oldFilesOn, runtime } of steps) {
    if (runtime !== undefined) warnings.push(`${nodeName(node)} gets ${runtime}.`);
    if (oldFilesOn !== undefined) continue;
    warnings.push(
      `${nodeName(node)} cannot be rolled back to ${from.build}: neither it nor a manager has those files.`,
    );
  }
  return warnings;
}

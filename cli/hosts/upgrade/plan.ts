/**
 * Plans a rolling upgrade: which nodes are upgraded, in which order, and what prevents that. No I/O. A release is an
 * exact version of swarm-ts (`build`) with its feature level (`level`), a number that says which options it supports.
 * The swarm's level is the lowest of its managers' levels, and never falls.
 */
import { formatDockerBytes } from '../../../lib/human.js';
import { limits } from '../../../lib/limits.js';
import { LAST_RELEASE } from '../../../lib/version.js';
import { isNodeTooOld } from '../../../model/features/too-old.js';
import { getNodeName } from '../../../model/node/name.js';
import { createDaemonTooOldError } from '../../../proto/rpc/feature-level.js';
import type { Node } from '../../../proto/types.js';
import type { InstallationSurvey } from '../installer/requests.js';
import { isOlderVersion, type Release } from '../release.js';
import {
  validateInspection,
  listQuorumLossWarnings,
  planSteps,
  type RollingStep,
  type RollingPlan,
  type HostInspection,
} from '../rolling/plan.js';
import { listManagers, type SwarmView } from '../view.js';
import { findProblemSeenByManagers, findProblemReportedByNode } from '../node-health.js';

/**
 * What the installer has found on a host (also called its `survey`): the installed builds, the free disk space
 * (`room`), and the release before an unfinished upgrade (`upgradingFrom`). `runtime` describes the Node.js that the
 * host would get, and is undefined if it needs none.
 */
type HostInstallationFacts = InstallationSurvey & { runtime?: string | undefined };
export type UpgradeInspection = HostInspection<HostInstallationFacts>;

export interface UpgradeStep extends RollingStep {
  from: Release;
  /**
   * The id of the node that has the files of the `from` release: this node, or else a manager. Undefined if a rollback
   * is impossible.
   */
  rollbackSourceId: string | undefined;
  runtime: string | undefined;
}

export interface UpgradePlan extends RollingPlan<UpgradeStep> {
  target: Release;
  /** What the user should know before confirming. */
  warnings: string[];
}

export interface UpgradePlanInput {
  /** A snapshot of the swarm's nodes and its feature level. */
  view: SwarmView;
  /** What was found on each host, keyed by node id. Nodes without an entry are not upgraded. */
  inspections: ReadonlyMap<string, UpgradeInspection>;
  target: Release;
  /** The size of the unpacked package. */
  packageBytes: number;
}

export function planUpgrade(input: UpgradePlanInput): UpgradePlan {
  const { view, inspections, target } = input;
  const { steps, obstacles } = planSteps(view, (node) => {
    const inspection = inspections.get(node.id);
    return inspection && planNodeStep(node, inspection, input);
  });
  return { target, steps, obstacles, warnings: listUpgradeWarnings(steps, input) };
}

/** Throws DAEMON_TOO_OLD if the swarm is older than the last release, and so cannot be upgraded while it works. */
export function checkManagerVersions(view: SwarmView): void {
  if (view.level >= LAST_RELEASE.level) return;
  throw createDaemonTooOldError(listManagers(view).filter(isNodeTooOld).map(getNodeName).join(', ') || 'a manager');
}

/** Returns a message if the target would be a downgrade, or else undefined. */
export function findDowngradeProblem(target: Release, { nodes, level }: SwarmView): string | undefined {
  const newer = nodes.find((node) => isOlderVersion(target.build, node.description?.swarm_version ?? ''));
  const why = newer
    ? `${getNodeName(newer)} runs ${newer.description?.swarm_version ?? ''}`
    : level > target.level && `the swarm has feature level ${level}`;
  return why ? `${target.build} is an older version: ${why}. A downgrade requires restoring a backup.` : undefined;
}

/**
 * Returns the step that upgrades the node, a text that says what prevents the upgrade, or undefined if there is nothing
 * to do. A step `isBegun` if an earlier, interrupted upgrade has started it.
 */
function planNodeStep(
  node: Node,
  inspection: UpgradeInspection,
  { view, target, packageBytes, inspections }: UpgradePlanInput,
): UpgradeStep | string | undefined {
  if (isNodeTooOld(node))
    return `its version is older than ${LAST_RELEASE.version}. Install ${target.build} there, and run "swarm restart-daemon".`;
  const inspected = validateInspection(node, inspection);
  if (typeof inspected === 'string') return inspected;
  const { survey: installation, status } = inspected;
  const problem = status
    ? (findProblemReportedByNode(status) ?? findProblemSeenByManagers(node))
    : 'its swarmd does not answer';
  const runningBuild = status?.version ?? '';
  // The release before an unfinished upgrade of this node, if any. The host's record of such an upgrade is ignored if
  // the node is healthy and does not run the target: somebody may since have installed a third version by hand.
  const unfinishedUpgradeFrom =
    problem !== undefined || runningBuild === target.build ? installation.upgradingFrom : undefined;
  if (!unfinishedUpgradeFrom && runningBuild === target.build) return undefined;
  if (!unfinishedUpgradeFrom && problem !== undefined) return `${problem}.`;
  if (installation.obstacle !== undefined) return `${installation.obstacle}. Upgrade it by hand.`;
  const spaceProblem = runningBuild === target.build ? undefined : findDiskSpaceProblem(installation, packageBytes);
  if (spaceProblem !== undefined) return spaceProblem;

  const from = unfinishedUpgradeFrom ?? { build: runningBuild, level: node.description?.feature_level ?? 0 };
  const hasOldBuild = (id: string): boolean => {
    const otherInspection = inspections.get(id);
    return (
      otherInspection !== undefined && 'survey' in otherInspection && otherInspection.survey.builds.includes(from.build)
    );
  };
  // Only the node itself or a manager qualifies: a worker is not trusted to supply the programs of another host.
  const rollbackSourceId = [node, ...listManagers(view)].map(({ id }) => id).find(hasOldBuild);
  return { node, from, isBegun: unfinishedUpgradeFrom !== undefined, rollbackSourceId, runtime: installation.runtime };
}

function findDiskSpaceProblem({ room, runtime }: HostInstallationFacts, packageBytes: number): string | undefined {
  // swarmd's programs and its state directory may share one disk, so each must have room for everything.
  const needed =
    limits.disk_free_least_bytes + 2 * packageBytes + (runtime === undefined ? 0 : limits.nodejs_bytes_max);
  const fullDisk = Object.values(room).find((disk) => disk.bytes < needed);
  return (
    fullDisk &&
    `only ${formatDockerBytes(fullDisk.bytes)} are free for ${fullDisk.folder}, and ${formatDockerBytes(needed)} are needed.`
  );
}

function listUpgradeWarnings(steps: readonly UpgradeStep[], { view, target }: UpgradePlanInput): string[] {
  const warnings = listQuorumLossWarnings(steps, view).map((warning) => `${warning} Containers keep running.`);
  const managers = listManagers(view);
  const staysOnOldLevel = ({ id, description }: Node): boolean =>
    (description?.feature_level ?? 0) < target.level && !steps.some(({ node }) => node.id === id);
  const hasManager = steps.some(({ node }) => node.spec.role === 'manager');
  if (hasManager && view.level < target.level && !managers.some(staysOnOldLevel)) {
    warnings.push(
      `With the last manager, the feature level rises from ${view.level} to ${target.level}. From then on, a downgrade requires the backup.`,
    );
  }
  for (const { node, from, rollbackSourceId, runtime } of steps) {
    if (runtime !== undefined) warnings.push(`${getNodeName(node)} gets ${runtime}.`);
    if (rollbackSourceId !== undefined) continue;
    warnings.push(
      `${getNodeName(node)} cannot be rolled back to ${from.build}: neither it nor a manager has those files.`,
    );
  }
  return warnings;
}

/**
 * Plans a rolling reboot: which nodes reboot, in which order, and what prevents that. No I/O.
 *
 * The plan has one step per node. `node.reboot` is the managers' record of a reboot in progress, which goes from
 * 'preparing' to 'prepared' (the host may reboot) to 'booted'. A step has `isBegun` set if an earlier, interrupted
 * command has left such a record, and `endsCommand` if it reboots the host on which this command runs.
 */
import { getNodeName } from '../../../model/node/name.js';
import { describeReboot } from '../../../model/node/reboot.js';
import type { Node } from '../../../proto/types.js';
import { renderTable } from '../../render/table.js';
import {
  validateInspection,
  listQuorumLossWarnings,
  planSteps,
  formatStepRole,
  type RollingStep,
  type RollingPlan,
  type HostInspection,
} from '../rolling/plan.js';
import type { SwarmView } from '../view.js';
import { findProblemSeenByManagers, findProblemReportedByNode } from '../node-health.js';

export interface BootSetup {
  /** Whether systemd starts a swarmd at each boot. */
  startsAtBoot: boolean;
}

export interface RebootPlan extends RollingPlan<RollingStep> {
  /** What the user should know before confirming. */
  warnings: string[];
}

export interface RebootPlanInput {
  /** The swarm's nodes, as the managers see them. */
  view: SwarmView;
  /** What was found on each host, keyed by node id. Nodes without an entry are not rebooted. */
  inspections: ReadonlyMap<string, HostInspection<BootSetup>>;
  /** The id of the node on whose host the command runs. */
  localNodeId: string | undefined;
  hasAutolock: boolean;
}

export function planReboots(input: RebootPlanInput): RebootPlan {
  const { view } = input;
  const { steps, obstacles } = planSteps(view, (node) => planNodeStep(node, input));
  for (const node of view.nodes) {
    if (!node.reboot || input.inspections.has(node.id)) continue;
    const rebootState = describeReboot(node.reboot, node.status.state === 'ready');
    obstacles.push(
      `One host reboots at a time, and ${getNodeName(node)} ${rebootState}. Name it too, to finish that first.`,
    );
  }
  const localStep = steps.find(({ isBegun, endsCommand }) => isBegun && endsCommand);
  if (localStep && steps.length > 1)
    obstacles.push(
      `The reboot of this host has begun, and ends this command. Name ${getNodeName(localStep.node)} alone first.`,
    );
  return {
    steps,
    obstacles,
    warnings: [...listQuorumLossWarnings(steps, view), ...steps.flatMap((step) => listStepWarnings(step, input))],
  };
}

/** Returns the node's step, an obstacle as text, or undefined if the node is not to be rebooted. */
function planNodeStep(node: Node, { inspections, localNodeId }: RebootPlanInput): RollingStep | string | undefined {
  /** Has a `failure` if the host could not be inspected, and otherwise a `survey` with the host's `BootSetup`. */
  const inspection = inspections.get(node.id);
  if (!inspection) return undefined;
  const isBegun = node.reboot !== null;
  const step = { node, isBegun, endsCommand: node.id === localNodeId && node.reboot?.state !== 'booted' };
  if (isBegun && 'failure' in inspection && node.reboot?.state === 'prepared') return step; // the host is rebooting
  const inspected = validateInspection(node, inspection);
  if (typeof inspected === 'string') return inspected;
  if (isBegun) return step;
  const problem = inspected.status
    ? (findProblemReportedByNode(inspected.status) ?? findProblemSeenByManagers(node))
    : 'its swarmd does not answer';
  return problem === undefined ? step : `${problem}.`;
}

function listStepWarnings({ node, endsCommand }: RollingStep, { inspections, hasAutolock }: RebootPlanInput): string[] {
  const [name, inspection] = [getNodeName(node), inspections.get(node.id)];
  const warnings: string[] = [];
  if (inspection && 'survey' in inspection && !inspection.survey.startsAtBoot)
    warnings.push(`systemd does not start swarmd on ${name}. Unless something else does, the node will not return.`);
  if (endsCommand) warnings.push(`This command runs on ${name}, and ends when that reboots. The managers do the rest.`);
  if (endsCommand && hasAutolock) warnings.push(`Afterwards, ${name} stays locked until you run "swarm unlock" there.`);
  return warnings;
}

/**
 * `getAddress` returns the address of a node's host. `interruptions` are the managers' forecasts of service downtime.
 */
export function renderRebootPlan(
  plan: RebootPlan,
  getAddress: (id: string) => string,
  interruptions: readonly string[],
): string {
  const rows = plan.steps.map((step) => [
    getNodeName(step.node) + (step.isBegun ? ' (begun)' : ''),
    formatStepRole(step),
    getAddress(step.node.id),
  ]);
  const table = renderTable(['NODE', 'ROLE', 'HOST'], rows);
  return ['Reboot, one host after the other:\n', table, ...new Set(interruptions), ...plan.warnings, ''].join('\n');
}

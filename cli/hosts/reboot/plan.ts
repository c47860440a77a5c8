/** Plans a rolling reboot: which nodes reboot, in which order, and what prevents that. No I/O. */
import { REBOOT_LEVEL } from '../../../model/features/table.js';
import { nodeName } from '../../../model/node/name.js';
import { rebootText } from '../../../model/node/reboot.js';
import type { Node } from '../../../proto/types.js';
import { renderTable } from '../../render/table.js';
import {
  foundOn,
  pauseWarning,
  planSteps,
  roleOf,
  type NodeStep,
  type RollingPlan,
  type Visit,
} from '../rolling/plan.js';
import type { SwarmView } from '../view.js';
import { problemSeenByManagers, problemReportedByNode } from '../node-health.js';

export interface Survey {
  /** Whether systemd starts a swarmd at each boot. */
  startsAtBoot: boolean;
}

export interface Plan extends RollingPlan<NodeStep> {
  /** What the user should know before confirming. */
  warnings: string[];
}

export interface Findings {
  view: SwarmView;
  /** What was found on each host, keyed by node id. Nodes without an entry are not rebooted. */
  visits: ReadonlyMap<string, Visit<Survey>>;
  /** The id of the node on whose host the command runs. */
  own: string | undefined;
  hasAutolock: boolean;
}

export function planReboots(findings: Findings): Plan {
  const { view } = findings;
  const { steps, obstacles } = planSteps(view, (node) => stepOf(node, findings));
  for (const node of view.nodes) {
    if (!node.reboot || findings.visits.has(node.id)) continue;
    const how = rebootText(node.reboot, node.status.state === 'ready');
    obstacles.push(`One host reboots at a time, and ${nodeName(node)} ${how}. Name it too, to finish that first.`);
  }
  const own = steps.find(({ isBegun, endsCommand }) => isBegun && endsCommand);
  if (own && steps.length > 1)
    obstacles.push(`The reboot of this host has begun, and ends this command. Name ${nodeName(own.node)} alone first.`);
  return {
    steps,
    obstacles,
    warnings: [...pauseWarning(steps, view), ...steps.flatMap((step) => warningsOf(step, findings))],
  };
}

function stepOf(node: Node, { view, visits, own }: Findings): NodeStep | string | undefined {
  const visit = visits.get(node.id);
  if (!visit) return undefined;
  const isBegun = node.reboot !== null;
  const step = { node, isBegun, endsCommand: node.id === own && node.reboot?.state !== 'booted' };
  if (isBegun && 'failure' in visit && node.reboot?.state === 'prepared') return step; // the host is rebooting
  const found = foundOn(node, visit);
  if (typeof found === 'string') return found;
  if (isBegun) return step;
  const trouble = found.status
    ? (problemReportedByNode(found.status) ?? problemSeenByManagers(node))
    : 'its swarmd does not answer';
  if (trouble !== undefined) return `${trouble}.`;
  if (Math.min(view.level, node.description?.feature_level ?? 0) >= REBOOT_LEVEL) return step;
  return 'it or a manager runs a version that cannot prepare a reboot. Run "swarm upgrade" first.';
}

function warningsOf({ node, endsCommand }: NodeStep, { visits, hasAutolock }: Findings): string[] {
  const [name, visit] = [nodeName(node), visits.get(node.id)];
  const warnings: string[] = [];
  if (visit && 'survey' in visit && !visit.survey.startsAtBoot)
    warnings.push(`systemd does not start swarmd on ${name}. Unless something else does, the node will not return.`);
  if (endsCommand) warnings.push(`This command runs on ${name}, and ends when that reboots. The managers do the rest.`);
  if (endsCommand && hasAutolock) warnings.push(`Afterwards, ${name} stays locked until you run "swarm unlock" there.`);
  return warnings;
}

/**
 * `getAddress` returns the address of a node's host. `interruptions` are the managers' forecasts of service downtime.
 */
export function renderPlan(plan: Plan, addressOf: (id: string) => string, interruptions: readonly string[]): string {
  const rows = plan.steps.map((step) => [
    nodeName(step.node) + (step.isBegun ? ' (begun)' : ''),
    roleOf(step),
    addressOf(step.node.id),
  ]);
  const table = renderTable(['NODE', 'ROLE', 'HOST'], rows);
  return ['Reboot, one host after the other:\n', table, ...new Set(interruptions), ...plan.warnings, ''].join('\n');
}

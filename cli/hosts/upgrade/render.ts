import { getNodeName } from '../../../model/node/name.js';
import { renderTable } from '../../render/table.js';
import { formatStepRole } from '../rolling/plan.js';
import type { UpgradePlan } from './plan.js';

/**
 * Renders the plan that `swarm upgrade` shows before it asks for confirmation. A `build` is an exact version of
 * swarm-ts, and each step upgrades one node. A step is "begun" if an earlier, interrupted upgrade has started it.
 * `getAddress` returns the address of a node's host. `backupFile` is written before the upgrade begins.
 */
export function renderUpgradePlan(
  { target, steps, warnings }: UpgradePlan,
  getAddress: (id: string) => string,
  backupFile: string,
): string {
  const rows = steps.map((step) => [
    getNodeName(step.node),
    formatStepRole(step),
    step.from.build + (step.isBegun ? ' (begun)' : ''),
    getAddress(step.node.id),
  ]);
  return [
    `Upgrade to ${target.build}, one node after the other:\n`,
    renderTable(['NODE', 'ROLE', 'FROM', 'HOST'], rows),
    `First, a backup is written to ${backupFile}.`,
    ...warnings,
    '',
  ].join('\n');
}

import { nodeName } from '../../../model/node/name.js';
import { renderTable } from '../../render/table.js';
import { roleOf } from '../rolling/plan.js';
import type { Plan } from './plan.js';

/** `getAddress` returns the address of a node's host. `backupFile` is written before the upgrade begins. */
export function renderPlan(
  { target, steps, warnings }: Plan,
  addressOf: (id: string) => string,
  backup: string,
): string {
  const rows = steps.map((step) => [
    nodeName(step.node),
    roleOf(step),
    step.from.build + (step.isBegun ? ' (begun)' : ''),
    addressOf(step.node.id),
  ]);
  return [
    `Upgrade to ${target.build}, one node after the other:\n`,
    renderTable(['NODE', 'ROLE', 'FROM', 'HOST'], rows),
    `First, a backup is written to ${backup}.`,
    ...warnings,
    '',
  ].join('\n');
}

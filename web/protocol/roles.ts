/** What the page offers to each role. The managers decide again, by model/access/table.ts. */
import { coversStack } from '../../lib/stack-patterns.js';
import type { Holder } from '../../proto/rpc/caller.js';
import type { Action } from './actions.js';

/** The others, such as a restore, need an admin even on the user's own stack. */
const OWN_STACK_ACTIONS: readonly Action['kind'][] = [
  'roll-back-stack',
  'promote-stack',
  'set-variable',
  'remove-variable',
];

export function mayAct(
  { role, stacks }: Pick<Holder, 'role' | 'stacks'>,
  action: Action,
  stackOf: (service: string) => string,
): boolean {
  if (role !== 'deploy') return role === 'admin';
  if ('stack' in action) return OWN_STACK_ACTIONS.includes(action.kind) && coversStack(stacks, action.stack);
  return 'service' in action && coversStack(stacks, stackOf(action.service));
}

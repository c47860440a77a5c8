/** What the page offers to each role. The managers decide again, by model/access/table.ts. */
import type { Holder } from '../../proto/rpc/caller.js';
import type { Action } from './actions.js';

export function mayAct(
  { role, stacks }: Pick<Holder, 'role' | 'stacks'>,
  action: Action,
  stackOf: (service: string) => string,
): boolean {
  if (role !== 'deploy') return role === 'admin';
  if ('stack' in action) return stacks.includes(action.stack);
  return 'service' in action && stacks.includes(stackOf(action.service));
}

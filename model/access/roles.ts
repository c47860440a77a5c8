/** Who holds a role, and the refusal of those who lack one. */
import { swarmError, type SwarmError } from '../../lib/errors.js';
import { allows, type Role } from '../../lib/roles.js';
import type { Caller, Holder } from '../../proto/rpc/caller.js';
import type { Grant } from '../../proto/types.js';

/** The page of 0.5.0 and 0.6.0 called `admin` "operate". */
export const roleOf = (stored: Grant['role']): Role => (stored === 'operate' ? 'admin' : stored);

export const holderOf = ({ id, name, role, stacks, shared }: Grant): Holder => ({
  id,
  name,
  role: roleOf(role),
  stacks,
  shared,
});

/** Returns undefined for a caller that may do everything. */
export const limitedHolder = (caller: Caller): Holder | undefined =>
  caller.kind === 'user' && caller.holder.role !== 'admin' ? caller.holder : undefined;

/** Returns undefined if the holder has the role that is needed. `what` names the call for the user. */
export const roleRefusal = ({ name, role }: Holder, needed: Role, what: string): SwarmError | undefined =>
  allows(role, needed) ? undefined : swarmError('ACCESS_REFUSED', { what, needed, name, role });

/** Throws ACCESS_REFUSED. */
export function checkRole(holder: Holder, needed: Role, what: string): void {
  const refusal = roleRefusal(holder, needed, what);
  if (refusal) throw refusal;
}

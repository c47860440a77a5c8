/** Role checks for a holder: the user or machine that has been granted access under a name and a role. */
import { swarmError, type SwarmError } from '../../lib/errors.js';
import { allows, type Role } from '../../lib/roles.js';
import type { Caller, Holder } from '../../proto/rpc/caller.js';
import type { Grant } from '../../proto/types.js';

/** The web UI of 0.5.0 and 0.6.0 stored `admin` as "operate". */
export const roleOf = (stored: Grant['role']): Role => (stored === 'operate' ? 'admin' : stored);

export const holderOf = ({ id, name, role, stacks, shared }: Grant): Holder => ({
  id,
  name,
  role: roleOf(role),
  stacks,
  shared,
});

/** Returns the caller's holder if it is a user with a role below `admin`. Other callers may do everything. */
export const limitedHolder = (caller: Caller): Holder | undefined =>
  caller.kind === 'user' && caller.holder.role !== 'admin' ? caller.holder : undefined;

/** Returns undefined if the holder has the required role. `what` names the call in the error message. */
export const roleRefusal = ({ name, role }: Holder, needed: Role, what: string): SwarmError | undefined =>
  allows(role, needed) ? undefined : swarmError('ACCESS_REFUSED', { what, needed, name, role });

/** Throws ACCESS_REFUSED. */
export function checkRole(holder: Holder, needed: Role, what: string): void {
  const refusal = roleRefusal(holder, needed, what);
  if (refusal) throw refusal;
}

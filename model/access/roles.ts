/**
 * Role checks for the API. A "grant" is the stored record that gives a user or a machine access, and its "holder" is
 * that user or machine, with a name and a role (`view`, `deploy` or `admin`).
 */
import { swarmError, type SwarmError } from '../../lib/errors.js';
import { roleIncludes, type Role } from '../../lib/roles.js';
import type { Caller, GrantHolder } from '../../proto/rpc/caller.js';
import type { Grant } from '../../proto/types.js';

/** "operate" is an earlier name of `admin`. A sign-in may see it before its migration has run. */
export const normalizeRole = (stored: Grant['role']): Role => (stored === 'operate' ? 'admin' : stored);

/**
 * `stacks` are the stacks that the role `deploy` may change, and `shared` is what these stacks may use besides their
 * own objects, such as "network:proxy".
 */
export const toHolder = ({ id, name, role, stacks, shared }: Grant): GrantHolder => ({
  id,
  name,
  role: normalizeRole(role),
  stacks,
  shared,
});

/** Returns the caller's holder if it is a user with a role below `admin`. Other callers may do everything. */
export const findRestrictedHolder = (caller: Caller): GrantHolder | undefined =>
  caller.kind === 'user' && caller.holder.role !== 'admin' ? caller.holder : undefined;

/** Returns undefined if the holder has the required role. `what` names the call in the error message. */
export const findRoleRefusal = ({ name, role }: GrantHolder, needed: Role, what: string): SwarmError | undefined =>
  roleIncludes(role, needed) ? undefined : swarmError('ACCESS_REFUSED', { what, needed, name, role });

/** Throws ACCESS_REFUSED. */
export function checkRole(holder: GrantHolder, needed: Role, what: string): void {
  const error = findRoleRefusal(holder, needed, what);
  if (error) throw error;
}

/** Lists the users who are signed in to the web UI, or who have a sign-in link or a client certificate. */
import { parseTime } from '../../../lib/clock.js';
import { roleOf } from '../../../model/access/roles.js';
import type { Holder } from '../../protocol/access.js';
import type { Context } from '../context.js';

const STATES = { link: 'invited', sign_in: 'team', certificate: 'certificate' } as const;

/** Returns the sign-ins that only this `swarm ui` process knows. */
export const localHolders = ({ localSignIns, user }: Context): Holder[] =>
  (localSignIns?.list() ?? []).map(({ id, name, role, stacks, since }) => ({
    id,
    name,
    role,
    stacks,
    state: 'local',
    since,
    until: null,
    invitedBy: '',
    isOwn: id === user.id,
  }));

/**
 * Returns the grants that the managers store. Reads this manager's own copy of the store, which is also the copy that
 * it authenticates users against.
 */
export async function teamHolders({ cluster, call, user }: Context): Promise<Holder[]> {
  const { grants } = await cluster.listGrants({ own_copy: true, with_certificates: true }, call);
  return grants.map(({ id, name, role, stacks, credential, updated_at, until, author }) => ({
    id,
    name,
    role: roleOf(role),
    stacks,
    state: STATES[credential],
    since: parseTime(updated_at),
    until: parseTime(until),
    invitedBy: author,
    isOwn: id === user.id,
  }));
}

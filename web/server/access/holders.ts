/** Lists the users who are signed in to the web UI, or who have a sign-in link or a client certificate. */
import { parseTime } from '../../../lib/clock.js';
import { normalizeRole } from '../../../model/access/roles.js';
import type { AccessEntry } from '../../protocol/access.js';
import type { WebUiCallContext } from '../context.js';

/**
 * The state that the user list shows for each kind of credential. `team` means signed in to the shared web UI that the
 * managers serve. `local` is a sign-in to a `swarm ui` process that a user runs.
 */
const STATE_BY_CREDENTIAL = { link: 'invited', sign_in: 'team', certificate: 'certificate' } as const;

/** Returns the sign-ins that only this `swarm ui` process knows. */
export const listLocalSignIns = ({ localSignIns, user }: WebUiCallContext): AccessEntry[] =>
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
 * Returns the sign-ins, unused links and client certificates that the managers store ("grants"). With `own_copy`, the
 * manager reads its own replica of the store, which is also the one that it authenticates users against.
 */
export async function fetchClusterGrants({ cluster, call, user }: WebUiCallContext): Promise<AccessEntry[]> {
  const { grants } = await cluster.listGrants({ own_copy: true, with_certificates: true }, call);
  return grants.map(({ id, name, role, stacks, credential, updated_at, until, author }) => ({
    id,
    name,
    role: normalizeRole(role),
    stacks,
    state: STATE_BY_CREDENTIAL[credential],
    since: parseTime(updated_at),
    until: parseTime(until),
    invitedBy: author,
    isOwn: id === user.id,
  }));
}

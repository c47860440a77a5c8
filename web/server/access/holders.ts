/** Who is signed in, or has a link. */
import { parseTime } from '../../../lib/clock.js';
import type { Holder } from '../../protocol/access.js';
import type { Context } from '../context.js';

export const localHolders = ({ localSignIns, user }: Context): Holder[] =>
  (localSignIns?.list() ?? []).map(({ id, name, role, since }) => ({
    id,
    name,
    role,
    state: 'local',
    since,
    until: null,
    invitedBy: '',
    isOwn: id === user.id,
  }));

/** Reads the manager's own copy, which also decides whom it accepts. */
export async function teamHolders({ cluster, call, user }: Context): Promise<Holder[]> {
  const { grants } = await cluster.listGrants({ own_copy: true }, call);
  return grants.map(({ id, name, role, credential, updated_at, until, author }) => ({
    id,
    name,
    role,
    state: credential === 'link' ? 'invited' : 'team',
    since: parseTime(updated_at),
    until: parseTime(until),
    invitedBy: author,
    isOwn: id === user.id,
  }));
}

import { SwarmError } from '../../../lib/errors.js';
import { naturalOrder } from '../../../lib/human.js';
import { pageOrigins } from '../../../model/access/page-address.js';
import type { Access, AccessCalls, Holder } from '../../protocol/access.js';
import type { Context } from '../context.js';
import { live, nothing, type Rows } from '../row.js';
import { localHolders, teamHolders } from './holders.js';

/** No change of the mirror announces a sign-in, so they are looked at every second. */
const PACE = { least: 500, most: 1_000 };

export const accessRows: Rows<AccessCalls> = {
  access: live('admin', nothing, (_, context) => accessOf(context), PACE),
};

async function accessOf(context: Context): Promise<Access> {
  const holders = localHolders(context);
  let teamFailure: string | null = null;
  try {
    holders.push(...(await teamHolders(context)));
  } catch (error) {
    if (!(error instanceof SwarmError)) throw error;
    // A daemon that does not know the call has no grants.
    if (error.code !== 'UNIMPLEMENTED') teamFailure = error.message;
  }
  return {
    holders: holders.sort(byName),
    teamFailure,
    origins: pageOrigins(context.mirror.state.nodes.values()),
    isLocal: context.localSignIns !== undefined,
  };
}

const byName = (a: Holder, b: Holder): number => naturalOrder(a.name, b.name) || a.since - b.since;

import { SwarmError } from '../../../lib/errors.js';
import { naturalOrder } from '../../../lib/human.js';
import { pageOrigins } from '../../../model/access/page-address.js';
import type { Access, AccessCalls, Holder } from '../../protocol/access.js';
import type { Context } from '../context.js';
import { live, nothing, type Rows } from '../row.js';
import { localHolders, teamHolders } from './holders.js';

/** Sign-ins are polled at least every second, since they cause no change in the cached cluster state (the mirror). */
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
    // A daemon that is too old to know the call has no stored sign-ins, so this is no failure.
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

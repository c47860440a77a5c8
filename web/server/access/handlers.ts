/**
 * Handles the browser's call `access`, which lists who may use the web UI: the sign-ins of this `swarm ui` process, and
 * the sign-ins, links and client certificates that the managers store ("grants"). In the result, `holders` are all
 * these entries, `teamFailure` says why the managers' part cannot be read, and `origins` are the addresses at which
 * managers serve the web UI.
 */
import { SwarmError } from '../../../lib/errors.js';
import { compareNaturally } from '../../../lib/human.js';
import { listWebUiOrigins } from '../../../model/access/web-ui-address.js';
import type { AccessOverview, AccessCalls, AccessEntry } from '../../protocol/access.js';
import type { WebUiCallContext } from '../context.js';
import { defineLiveQuery, emptySchema, type CallHandlerMap } from '../call-handler.js';
import { listLocalSignIns, fetchClusterGrants } from './holders.js';

/**
 * Polls at least every second, since a sign-in causes no change in the cached cluster state (`context.mirror`) that
 * would trigger a refresh.
 */
const REFRESH_INTERVAL = { minMs: 500, maxMs: 1_000 };

export const accessHandlers: CallHandlerMap<AccessCalls> = {
  access: defineLiveQuery('admin', emptySchema, (_, context) => fetchAccessOverview(context), REFRESH_INTERVAL),
};

async function fetchAccessOverview(context: WebUiCallContext): Promise<AccessOverview> {
  const holders = listLocalSignIns(context);
  let clusterGrantsError: string | null = null;
  try {
    holders.push(...(await fetchClusterGrants(context)));
  } catch (error) {
    if (!(error instanceof SwarmError)) throw error;
    clusterGrantsError = error.message;
  }
  return {
    holders: holders.sort(compareByName),
    teamFailure: clusterGrantsError,
    origins: listWebUiOrigins(context.mirror.state.nodes.values()),
    isLocal: context.localSignIns !== undefined,
  };
}

const compareByName = (a: AccessEntry, b: AccessEntry): number => compareNaturally(a.name, b.name) || a.since - b.since;

/**
 * The HTTP routes (host name and path) of a removed stack stay reserved while a rollback can bring the stack back, so
 * that other users cannot take them. The reservations are derived from the stored deploy history (`revisions`). Pure.
 */
import { swarmError, type SwarmError } from '../../lib/errors.js';
import { formatCount } from '../../lib/format.js';
import { shellQuote } from '../../lib/shell-quote.js';
import type { Route } from '../../proto/types.js';
import { adviseOnShares } from '../access/missing-rights.js';
import { listUndoableRemovals, type RevisionTable, type UndoableRemoval } from '../revision/stack-history.js';
import { getRouteKey } from './hosts.js';

export interface RouteReservation extends Omit<UndoableRemoval, 'services'> {
  route: Route;
}

export const listReservations = (revisions: RevisionTable): RouteReservation[] =>
  listUndoableRemovals(revisions).flatMap(({ services, ...removal }) =>
    services.flatMap(({ routes }) => routes).map((route) => ({ ...removal, route })),
  );

/**
 * Returns the reservations that block the caller. A route that one of the caller's own stacks has reserved does not
 * block the caller, even if another stack has reserved it too: either stack may be brought back.
 */
export function listForeignReservations(
  revisions: RevisionTable,
  isOwn: (stack: string) => boolean,
): RouteReservation[] {
  const all = listReservations(revisions);
  const ownRouteKeys = new Set(all.filter(({ stack }) => isOwn(stack)).map(({ route }) => getRouteKey(route)));
  return all.filter(({ route }) => !ownRouteKeys.has(getRouteKey(route)));
}

/** Returns the error ROUTE_RESERVED. `host` is the host of the route that the stack `requester` wants. */
export function createRouteReservedError(
  { route, stack, hoursLeft, isDeployedAgain }: RouteReservation,
  host: string,
  requester: string,
): SwarmError {
  // `--purge` deletes a removed stack's history, which ends the reservation. Do not suggest it if the stack was
  // deployed again: a purge would also remove what runs under that name now.
  const purge = isDeployedAgain ? '' : `, or end the reservation by "swarm stack rm --purge ${shellQuote(stack)}"`;
  const remedy = `${adviseOnShares(requester, [`host:${host}`])}${purge}`;
  return swarmError('ROUTE_RESERVED', {
    route: getRouteKey(route),
    stack,
    time: formatCount(hoursLeft, 'hour'),
    remedy,
  });
}

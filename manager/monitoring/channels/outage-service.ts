/**
 * Server and client of the call `GetOutage`. While the cluster has no leader, the managers themselves send the alert
 * about that outage. With this call, they ask each other which alert channels (destinations for alerts) they have
 * already notified.
 */
import { SwarmError } from '../../../lib/errors.js';
import type { OutagesHandlers } from '../../../proto/gen/swarm/v1/Outages.js';
import { Outages } from '../../../proto/load.js';
import { unary } from '../../../proto/rpc/client.js';
import { unary as unaryHandler } from '../../../proto/rpc/handlers.js';
import type { ManagerDialer } from '../../../proto/rpc/transport.js';
import { findManagerAddr } from '../../cluster/members/addresses.js';
import type { StoreView } from '../../store/types.js';
import type { NoLeaderAlerter, NoLeaderOptions } from './no-leader.js';

const TIMEOUT_MS = 3_000;

export const createOutageHandlers = (alerter: NoLeaderAlerter): OutagesHandlers => ({
  GetOutage: unaryHandler(() => Promise.resolve(alerter.state)),
});

/**
 * Returns a function that asks one manager. Its result is undefined if that manager's address is unknown, or if the
 * call fails.
 */
export const createOutageQuery =
  (view: StoreView, dialer: ManagerDialer): NoLeaderOptions['queryManager'] =>
  async (nodeId) => {
    const addr = findManagerAddr(view, nodeId);
    if (addr === undefined) return undefined;
    const client = dialer.connect(Outages, addr);
    try {
      return await unary(client, 'GetOutage', {}, { timeoutMs: TIMEOUT_MS });
    } catch (error) {
      if (!(error instanceof SwarmError)) throw error;
      return undefined;
    } finally {
      client.close();
    }
  };

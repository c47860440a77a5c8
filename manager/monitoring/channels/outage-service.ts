/**
 * Server and client of `GetOutage`, with which managers without a leader ask each other which alert channels they have
 * notified.
 */
import { SwarmError } from '../../../lib/errors.js';
import type { OutagesHandlers } from '../../../proto/gen/swarm/v1/Outages.js';
import { Outages } from '../../../proto/load.js';
import { unary } from '../../../proto/rpc/client.js';
import { unary as handler } from '../../../proto/rpc/handlers.js';
import type { Dialer } from '../../../proto/rpc/transport.js';
import { managerAddr } from '../../cluster/members/addresses.js';
import type { StoreView } from '../../store/types.js';
import type { NoLeaderAlert, NoLeaderOptions } from './no-leader.js';

const TIMEOUT_MS = 3_000;

export const outageHandlers = (alert: NoLeaderAlert): OutagesHandlers => ({
  GetOutage: handler(() => Promise.resolve(alert.state)),
});

export const askOutage =
  (view: StoreView, dialer: Dialer): NoLeaderOptions['ask'] =>
  async (nodeId) => {
    const addr = managerAddr(view, nodeId);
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

/** Both ends of the question that managers without a leader ask each other. */
import { SwarmError } from '../../lib/errors.js';
import type { OutagesHandlers } from '../../proto/gen/swarm/v1/Outages.js';
import { Outages } from '../../proto/load.js';
import { connect, unary } from '../../proto/rpc/client.js';
import { unary as handler } from '../../proto/rpc/handlers.js';
import type { LiveIdentity } from '../../proto/rpc/identity.js';
import { managerAddr } from '../members/addresses.js';
import type { StoreView } from '../store/types.js';
import type { NoLeaderAlert, NoLeaderOptions } from './no-leader.js';

const TIMEOUT_MS = 3_000;

export const outageHandlers = (alert: NoLeaderAlert): OutagesHandlers => ({
  GetOutage: handler(() => Promise.resolve(alert.state)),
});

export const askOutage =
  (view: StoreView, identity: LiveIdentity): NoLeaderOptions['ask'] =>
  async (nodeId) => {
    const addr = managerAddr(view, nodeId);
    if (addr === undefined) return undefined;
    const client = connect(Outages, { addr, identity });
    try {
      return await unary(client, 'GetOutage', {}, { timeoutMs: TIMEOUT_MS });
    } catch (error) {
      if (!(error instanceof SwarmError)) throw error;
      return undefined;
    } finally {
      client.close();
    }
  };

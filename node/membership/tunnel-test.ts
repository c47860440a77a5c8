/** The last step of a join: the leader tests this node's tunnels to the other nodes. */
import type { Millis } from '../../lib/clock.js';
import { hasCode, getErrorMessage, SwarmError } from '../../lib/errors.js';
import { Dispatcher } from '../../proto/load.js';
import { connect, unary } from '../../proto/rpc/client.js';
import type { LiveIdentity } from '../../proto/rpc/identity.js';

/** The leader retries for 38 s, and its last probes may take 20 s. */
const TIMEOUT: Millis = 70_000;

/**
 * `addr` is host:port of a manager. Throws TUNNEL_MISSING. Returns a warning if the test cannot run, since the node has
 * joined, and sends nothing unencrypted without its tunnels.
 */
export async function testTunnels(identity: LiveIdentity, addr: string): Promise<string[]> {
  try {
    await requestTest(identity, addr).catch((error: unknown) => {
      if (!(error instanceof SwarmError) || error.leader === undefined) throw error;
      return requestTest(identity, error.leader);
    });
    return [];
  } catch (error) {
    if (!(error instanceof SwarmError) || hasCode(error, 'TUNNEL_MISSING')) throw error;
    return [`the tunnels to the other nodes were not tested: ${getErrorMessage(error)}`];
  }
}

async function requestTest(identity: LiveIdentity, addr: string): Promise<void> {
  const client = connect(Dispatcher, { addr, identity });
  try {
    await unary(client, 'TestTunnels', {}, { timeoutMs: TIMEOUT });
  } finally {
    client.close();
  }
}

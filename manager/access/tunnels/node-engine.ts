import type { Duplex } from 'node:stream';
import { EngineClient } from '../../../engine/client.js';
import { createTunnelTransport } from '../../../engine/dialing-agent.js';
import { VersionNegotiator } from '../../../engine/version-choice.js';
import { swarmError } from '../../../lib/errors.js';

/**
 * Returns a client for another node's Docker Engine. `dial` opens a tunnel: a connection between this manager and that
 * node's agent. The agent decides which requests managers may make. `close` ends the connection.
 */
export function createNodeEngineClient(dial: () => Promise<Duplex>): { engine: EngineClient; close: () => void } {
  let isClosed = false;
  // A request, such as a ping, may still be waiting for its tunnel when the client is closed. The tunnel is then closed
  // as soon as it opens.
  const rejectIfClosed = (stream: Duplex): Duplex => {
    if (!isClosed) return stream;
    stream.destroy();
    throw swarmError('CANCELLED', { why: 'the connection to the node is no longer needed' });
  };
  const transport = { addr: 'the node', ...createTunnelTransport(() => dial().then(rejectIfClosed)) };
  const engine = new EngineClient(transport, { version: VersionNegotiator.forTunnel() });
  const close = (): void => {
    isClosed = true;
    transport.agent.destroy();
  };
  return { engine, close };
}

/**
 * Makes a round trip to the node. Agents of all versions refuse this request at once, without logging it or passing it
 * to their engine.
 */
export const pingNode = (engine: EngineClient, signal: AbortSignal): Promise<unknown> =>
  engine.fetch('OPTIONS', '/_ping', { signal });

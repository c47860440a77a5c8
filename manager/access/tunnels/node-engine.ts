import type { Duplex } from 'node:stream';
import { EngineClient } from '../../../engine/client.js';
import { createTunnelTransport } from '../../../engine/dialing-agent.js';
import { VersionNegotiator } from '../../../engine/version-choice.js';
import { swarmError } from '../../../lib/errors.js';

/**
 * Returns a client for a node's Docker Engine, through a tunnel to its agent. The agent decides which requests managers
 * may make. `close` ends the connection.
 */
export function createNodeEngineClient(dial: () => Promise<Duplex>): { engine: EngineClient; close: () => void } {
  let isClosed = false;
  // A ping may still be waiting for its tunnel when the client is closed.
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

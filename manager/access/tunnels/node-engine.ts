import type { Duplex } from 'node:stream';
import { EngineClient } from '../../../engine/client.js';
import { throughTunnel } from '../../../engine/dialing-agent.js';
import { VersionChoice } from '../../../engine/version-choice.js';
import { swarmError } from '../../../lib/errors.js';

/** Returns a node's engine, as far as its agent allows managers to use it. `close` ends the connection. */
export function nodeEngine(dial: () => Promise<Duplex>): { engine: EngineClient; close: () => void } {
  let isClosed = false;
  // A ping may still wait for its tunnel when the work is over.
  const whileOpen = (stream: Duplex): Duplex => {
    if (!isClosed) return stream;
    stream.destroy();
    throw swarmError('CANCELLED', { why: 'the connection to the node is no longer needed' });
  };
  const transport = { addr: 'the node', ...throughTunnel(() => dial().then(whileOpen)) };
  const engine = new EngineClient(transport, { version: VersionChoice.forTunnel() });
  const close = (): void => {
    isClosed = true;
    transport.agent.destroy();
  };
  return { engine, close };
}

/** Agents of all versions refuse this request at once, without a line in their log or a request to their engine. */
export const pingNode = (engine: EngineClient, signal: AbortSignal): Promise<unknown> =>
  engine.ask('OPTIONS', '/_ping', { signal });

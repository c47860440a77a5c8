import type { Duplex } from 'node:stream';
import { EngineClient } from '../../../engine/client.js';
import { throughTunnel } from '../../../engine/dialing-agent.js';
import { VersionChoice } from '../../../engine/version-choice.js';

/** Returns a node's engine, as far as its agent allows managers to use it. `close` ends the connection. */
export function nodeEngine(dial: () => Promise<Duplex>): { engine: EngineClient; close: () => void } {
  const transport = { addr: 'the node', ...throughTunnel(dial) };
  const engine = new EngineClient(transport, { version: VersionChoice.forTunnel() });
  return { engine, close: () => transport.agent.destroy() };
}

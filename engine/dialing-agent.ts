/** An HTTP agent that opens its connections with a given function. It reuses idle connections. */
import { Agent, type ClientRequest, type ClientRequestArgs } from 'node:http';
import type { Duplex } from 'node:stream';
import type { Millis } from '../lib/clock.js';
import { NO_SERVER_NAME, type EngineTransport } from './client.js';

const IDLE_TIMEOUT: Millis = 10_000;

/**
 * Returns the HTTP settings for requests to a container engine that is reached through a tunnel instead of a socket
 * address. `dial` opens the tunnel. The caller adds `addr`, which names the engine in errors.
 */
export const createTunnelTransport = (
  dial: () => Promise<Duplex>,
  keepAlive = true,
): Omit<EngineTransport, 'addr'> => ({
  target: { host: 'docker', ...NO_SERVER_NAME },
  agent: new DialingAgent(dial, keepAlive),
});

class DialingAgent extends Agent {
  readonly #dial: () => Promise<Duplex>;
  constructor(dial: () => Promise<Duplex>, keepAlive: boolean) {
    super({ keepAlive, timeout: IDLE_TIMEOUT });
    this.#dial = dial;
  }
  override createConnection(
    _options: ClientRequestArgs,
    done?: (error: Error | null, stream: Duplex) => void,
  ): undefined {
    this.#dial().then(
      (stream) => done?.(null, stream),
      (error: Error) => done?.(error, undefined as never),
    );
  }

  override keepSocketAlive(stream: Duplex): boolean | void {
    return !stream.readableEnded && super.keepSocketAlive(stream.once('end', closeIdle));
  }
  override reuseSocket(stream: Duplex, request: ClientRequest): void {
    super.reuseSocket(stream.off('end', closeIdle), request);
  }
}

/**
 * Destroys an idle tunnel that the other side has ended. It would otherwise stay half-open, and a request on it would
 * get neither a response nor an error.
 */
function closeIdle(this: Duplex): void {
  this.destroy();
}

/** Passes requests of Docker API clients to a container engine, byte for byte. */
import { request as connect, type ClientRequest, type IncomingMessage, type ServerResponse } from 'node:http';
import { finished, type Duplex, type Readable } from 'node:stream';
import type { Clock } from '../../lib/clock.js';
import { EngineClient, targetOf, unreachable, type EngineGuard, type Transport } from '../client.js';
import { framingOf, passedOn, setHeaders } from '../http/headers.js';
import { replyTo } from '../http/reply.js';
import { VersionChoice } from '../version-choice.js';
import { asksForArchive, passArchive } from './archives.js';
import { flow } from './coalesce.js';
import { hijack } from './hijack.js';
import { dialEngine, EngineAgent } from './socket.js';

/** How a proxy reaches its engine. */
export interface EngineWay extends Omit<Transport, 'addr'> {
  /** Opens a connection that supports half-close. Default: the connections of `agent`, which support it. */
  dial?: () => Duplex;
  guard?: EngineGuard | undefined;
}

/** Connects without a tunnel. `addr`: unix:///path or tcp://host:port. */
export function directWay(addr: string, guard?: EngineGuard): EngineWay {
  const target = targetOf(addr);
  const agent = new EngineAgent(target, { keepAlive: true, maxSockets: Infinity });
  return { target, agent, guard, dial: () => dialEngine(target, true) };
}

export class EngineProxy {
  readonly addr: string;
  /** For our own requests to the same engine. It shares the proxy's connections, guard and versions. */
  readonly client: EngineClient;
  readonly versions: VersionChoice;
  readonly #way: EngineWay;
  readonly #clock: Clock;

  /** If `connector` is given, `addr` only appears in messages. */
  constructor(addr: string, clock: Clock, way: EngineWay = directWay(addr)) {
    const { target, agent, guard } = way;
    const transport = { addr, target, agent };
    this.addr = addr;
    this.versions = VersionChoice.forClients(new EngineClient(transport, { guard }), clock);
    this.client = new EngineClient(transport, { guard, version: this.versions });
    this.#way = way;
    this.#clock = clock;
  }

  /** Prefixes `url` with the engine's API version nearest to the client's `apiVersion`. Throws ENGINE_UNREACHABLE. */
  async pathOf(url: string, asked: number | undefined): Promise<string> {
    return (await this.versions.prefix(asked)) + url;
  }

  /**
   * Streams a request to the engine, and the response back. `bodyOverride` replaces the request's own body: a buffer if
   * that was already read, or a stream of the same bytes. Rejects with that stream's error or ENGINE_UNREACHABLE if the
   * response has not begun.
   */
  async forward(
    request: IncomingMessage,
    response: ServerResponse,
    path: string,
    given?: Buffer | Readable,
  ): Promise<void> {
    const [body, upload] = Buffer.isBuffer(given) ? [given, undefined] : [undefined, given];
    if (upload) finished(response, () => upload.destroy());
    await this.#way.guard?.();
    if (response.destroyed) return;
    const framing = body?.length ?? framingOf(request);
    const headers = passedOn(request, framing);
    const isEmpty = !body && framing === 0;
    let call: ClientRequest | undefined;
    response.on('close', () => call?.destroy()); // the client has disconnected, or has everything
    try {
      if (isEmpty && asksForArchive(response, path))
        return await passArchive(response, { agent: this.#way.agent, path, headers, clock: this.#clock });
      const send = (): ClientRequest => {
        // A request that is destroyed before it is sent fails as if its connection were stale, and would be retried
        // forever.
        if (response.destroyed) throw new Error('the client has disconnected');
        call = connect({ ...this.#way.target, agent: this.#way.agent, method: request.method, path, headers });
        if (upload && !isEmpty) finished(upload, (error) => error && call?.destroy(error));
        if (body || isEmpty) call.end(body);
        else call.once('socket', (socket) => flow(upload ?? request, call as ClientRequest, socket));
        return call;
      };
      const { answer } = await replyTo(send, isEmpty, this.#way.guard);
      relay(answer, response);
    } catch (error) {
      if (!response.destroyed) throw upload?.errored ?? unreachable(this.addr, error);
    }
  }

  /** Forwards an upgrade request, and then the raw stream. Throws ENGINE_UNREACHABLE. */
  async upgrade(request: IncomingMessage, client: Duplex, head: Buffer, path: string): Promise<void> {
    const { target, agent, dial, guard } = this.#way;
    await guard?.();
    const way = dial ? { createConnection: dial } : { ...target, agent };
    try {
      await hijack({ request, client, head }, { way, path, clock: this.#clock });
    } catch (error) {
      if (!client.destroyed) throw unreachable(this.addr, error);
    }
  }

  close(): void {
    this.#way.agent.destroy();
  }
}

function relay(answer: IncomingMessage, response: ServerResponse): void {
  const { headers, statusCode = 502, statusMessage } = answer;
  setHeaders(response, answer.rawHeaders);
  const hasBody = response.req.method !== 'HEAD' && statusCode !== 204 && statusCode !== 304;
  if (hasBody && headers['content-length'] === undefined && headers['transfer-encoding'] === undefined) {
    // The body has neither a length nor chunks. It ends with the connection, and must reach the client in the same way.
    response.removeHeader('Transfer-Encoding');
    response.setHeader('Connection', 'close');
  }
  response.writeHead(statusCode, statusMessage);
  response.flushHeaders(); // clients of a stream wait for the headers, even before there is data
  answer.on('error', () => response.destroy()); // the client must notice the truncation
  flow(answer, response, response.socket);
}

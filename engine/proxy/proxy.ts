/** Passes requests of Docker API clients to a container engine, byte for byte. */
import { request as httpRequest, type ClientRequest, type IncomingMessage, type ServerResponse } from 'node:http';
import { finished, type Duplex, type Readable } from 'node:stream';
import type { Clock } from '../../lib/clock.js';
import {
  EngineClient,
  parseEngineAddress,
  toUnreachableError,
  type EngineGuard,
  type EngineTransport,
} from '../client.js';
import { parseFraming, buildForwardedHeaders, setHeaders } from '../http/headers.js';
import { sendWithRetry } from '../http/reply.js';
import { VersionNegotiator } from '../version-choice.js';
import { isArchiveDownload, forwardArchive } from './archives.js';
import { pipeCoalesced } from './coalesce.js';
import { hijack } from './hijack.js';
import { dialEngine, EngineAgent } from './socket.js';

/** How a proxy reaches its engine. */
export interface EngineConnector extends Omit<EngineTransport, 'addr'> {
  /** Opens a connection that supports half-close. Default: the connections of `agent`, which support it. */
  dial?: () => Duplex;
  /**
   * Awaited before each request. Rejects while the engine must not be contacted, e.g. because systemd is stopping it.
   */
  guard?: EngineGuard | undefined;
}

/**
 * Connects straight to an engine's socket, rather than through the cluster to another node's engine. `addr`:
 * unix:///path or tcp://host:port.
 */
export function createDirectConnector(addr: string, guard?: EngineGuard): EngineConnector {
  const target = parseEngineAddress(addr);
  const agent = new EngineAgent(target, { keepAlive: true, maxSockets: Infinity });
  return { target, agent, guard, dial: () => dialEngine(target, true) };
}

export class EngineProxy {
  readonly addr: string;
  /** For our own requests to the same engine. It shares the proxy's connections, guard and choice of API version. */
  readonly client: EngineClient;
  readonly versions: VersionNegotiator;
  readonly #connector: EngineConnector;
  readonly #clock: Clock;

  /** If `connector` is given, `addr` only appears in messages. */
  constructor(addr: string, clock: Clock, connector: EngineConnector = createDirectConnector(addr)) {
    const { target, agent, guard } = connector;
    const transport = { addr, target, agent };
    this.addr = addr;
    this.versions = VersionNegotiator.forClients(new EngineClient(transport, { guard }), clock);
    this.client = new EngineClient(transport, { guard, version: this.versions });
    this.#connector = connector;
    this.#clock = clock;
  }

  /** Prefixes `url` with the engine's API version nearest to the client's `apiVersion`. Throws ENGINE_UNREACHABLE. */
  async buildVersionedPath(url: string, apiVersion: number | undefined): Promise<string> {
    return (await this.versions.getPathPrefix(apiVersion)) + url;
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
    bodyOverride?: Buffer | Readable,
  ): Promise<void> {
    const [body, upload] = Buffer.isBuffer(bodyOverride) ? [bodyOverride, undefined] : [undefined, bodyOverride];
    if (upload) finished(response, () => upload.destroy());
    await this.#connector.guard?.();
    if (response.destroyed) return;
    const framing = body?.length ?? parseFraming(request);
    const headers = buildForwardedHeaders(request, framing);
    /** A request without a body can be sent again if its keep-alive connection was closed. */
    const isEmpty = !body && framing === 0;
    let call: ClientRequest | undefined;
    response.on('close', () => call?.destroy()); // the client has disconnected, or has everything
    try {
      if (isEmpty && isArchiveDownload(response, path))
        return await forwardArchive(response, { agent: this.#connector.agent, path, headers, clock: this.#clock });
      const send = (): ClientRequest => {
        // A request that is destroyed before it is sent fails as if its connection were stale, and would be retried
        // forever.
        if (response.destroyed) throw new Error('the client has disconnected');
        call = httpRequest({
          ...this.#connector.target,
          agent: this.#connector.agent,
          method: request.method,
          path,
          headers,
        });
        if (upload && !isEmpty) finished(upload, (error) => error && call?.destroy(error));
        if (body || isEmpty) call.end(body);
        else call.once('socket', (socket) => pipeCoalesced(upload ?? request, call as ClientRequest, socket));
        return call;
      };
      const { response: engineResponse } = await sendWithRetry(send, isEmpty, this.#connector.guard);
      relayResponse(engineResponse, response);
    } catch (error) {
      if (!response.destroyed) throw upload?.errored ?? toUnreachableError(this.addr, error);
    }
  }

  /** Forwards an upgrade request, and then the raw stream. Throws ENGINE_UNREACHABLE. */
  async upgrade(request: IncomingMessage, client: Duplex, head: Buffer, path: string): Promise<void> {
    const { target, agent, dial, guard } = this.#connector;
    await guard?.();
    const connectOptions = dial ? { createConnection: dial } : { ...target, agent };
    try {
      await hijack({ request, client, head }, { connectOptions, path, clock: this.#clock });
    } catch (error) {
      if (!client.destroyed) throw toUnreachableError(this.addr, error);
    }
  }

  close(): void {
    this.#connector.agent.destroy();
  }
}

function relayResponse(engineResponse: IncomingMessage, response: ServerResponse): void {
  const { headers, statusCode = 502, statusMessage } = engineResponse;
  setHeaders(response, engineResponse.rawHeaders);
  const hasBody = response.req.method !== 'HEAD' && statusCode !== 204 && statusCode !== 304;
  if (hasBody && headers['content-length'] === undefined && headers['transfer-encoding'] === undefined) {
    // The body has neither a length nor chunks. It ends with the connection, and must reach the client in the same way.
    response.removeHeader('Transfer-Encoding');
    response.setHeader('Connection', 'close');
  }
  response.writeHead(statusCode, statusMessage);
  response.flushHeaders(); // clients of a stream wait for the headers, even before there is data
  engineResponse.on('error', () => response.destroy()); // the client must notice the truncation
  pipeCoalesced(engineResponse, response, response.socket);
}

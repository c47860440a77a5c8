/**
 * The Docker Engine API for a whole cluster. Handles requests about the swarm, and forwards all others to this host's
 * engine.
 *
 * It listens on two Unix sockets (full and read-only access), and optionally on TLS. It keeps no state of the cluster,
 * and rejects cross-site requests from browsers.
 */
import { createServer } from 'node:http';
import type { IncomingMessage, RequestListener, Server, ServerOptions, ServerResponse } from 'node:http';
import type { Server as TlsServer } from 'node:https';
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { TLSSocket } from 'node:tls';
import { forwardTranslated } from '../engine/proxy/translate.js';
import { AssertionFailure } from '../lib/assert.js';
import type { Clock } from '../lib/clock.js';
import type { EngineGuard } from '../engine/client.js';
import { hasCode, getErrorMessage, SwarmError, swarmError } from '../lib/errors.js';
import { limits } from '../lib/limits.js';
import type { Log } from '../lib/log.js';
import { getConnectionLimit } from '../lib/open-files.js';
import type { HostPort } from '../proto/rpc/address.js';
import type { Caller } from '../proto/rpc/caller.js';
import { ConnectionLimiter } from '../proto/rpc/connections.js';
import type { ClusterCall, ClusterApi, ClusterReads } from '../model/cluster-api.js';
import { EngineEventStreams } from './engine-events.js';
import { NodeRouter, type LocalHandler } from './node-router.js';
import { createDirectConnector, EngineProxy } from '../engine/proxy/proxy.js';
import { EventFeed } from './events.js';
import type { ApiBackend } from './exchange.js';
import { toErrorResponse, createResponseOnStream, sendResponse } from '../engine/http/response.js';
import type { HostApi } from './host.js';
import { SocketRemounter, mountOver } from './mounted-sockets.js';
import { TlsListener } from './tls-listener.js';
import { OverlayTranslator } from '../engine/overlays.js';
import { serializeRequests, limitPipelining } from '../engine/http/pipelining.js';
import { validateReadRequest } from './read-only.js';
import { findRoute } from './routes/table.js';
import { usesDockerSocket } from './socket-mounts.js';
import { parseRequestTarget } from '../engine/http/target.js';
import { listenUnix } from './unix-socket.js';
import { onUpgrade } from '../engine/http/upgrades.js';
import { toDockerError } from './advice.js';
import { NEWEST_API_VERSION, formatApiVersion, wantsPlainErrors } from '../engine/versions.js';

export interface DockerApiOptions {
  /** Returns the cluster's API. Throws an error with the reason if this host cannot serve it. */
  cluster: () => ClusterApi;
  /** Like `cluster`, but only for reads, which some workers serve too. */
  reads: () => ClusterReads;
  host: HostApi;
  /** Serves swarmd's own gRPC API (the control API) on a client's connection, as the local control socket would. */
  serveControl: (socket: Socket, caller: Caller) => void;
  /** Address of the container engine. */
  engine: string;
  /** Rejects while no request may be sent to the engine, for example because it was stopped on purpose. */
  guard: EngineGuard | undefined;
  /** Path of the socket that gives the API to containers of this host. */
  socket: string;
  /** Version of swarmd. */
  version: string;
  clock: Clock;
  log: Log;
}

interface ListenerPolicy {
  /** Whether only reads are allowed, for proxies and monitors. */
  readOnly: boolean;
  maxHeaderBytes: number;
  maxPipelinedRequests: number;
  /** Throws if the client has no access. */
  identifyCaller: (socket: Duplex) => Caller | Promise<Caller>;
}
const FULL_ACCESS: ListenerPolicy = {
  readOnly: false,
  maxHeaderBytes: limits.api_header_bytes_max,
  maxPipelinedRequests: limits.admin_pipelined_requests_max,
  identifyCaller: () => ({ kind: 'local' }),
};
const READ_ONLY_ACCESS: ListenerPolicy = {
  readOnly: true,
  maxHeaderBytes: limits.read_only_header_bytes_max,
  maxPipelinedRequests: limits.pipelined_requests_max,
  identifyCaller: () => ({ kind: 'local', isReader: true }),
};

/** A request for this path upgrades its connection to the control API (gRPC). */
const CONTROL_PATH = '/swarm/control';
const UPGRADE_RESPONSE = 'HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n';

export class DockerApi {
  readonly #backend: ApiBackend;
  /** Sends each request to the node that has the container, image or volume in question. */
  readonly #router: NodeRouter;
  readonly #localServers: { server: Server; connections: ConnectionLimiter }[] = [];
  /** Mounts the API's socket again in running containers that still have the socket of an earlier swarmd process. */
  readonly #remounter: SocketRemounter;
  readonly #serveControl: DockerApiOptions['serveControl'];
  #tlsListener: TlsListener | undefined;

  constructor(options: DockerApiOptions) {
    const { cluster, reads, host, engine: addr, guard, socket, version, clock, log } = options;
    this.#serveControl = options.serveControl;
    const engine = new EngineProxy(addr, clock, createDirectConnector(addr, guard));
    const overlays = new OverlayTranslator(engine.client);
    const events = new EventFeed({ reads, clock, log });
    const engineEvents = new EngineEventStreams(engine.client, overlays, log);
    this.#router = new NodeRouter({ cluster, host, engine, events, clock, log });
    this.#remounter = new SocketRemounter({ engine: engine.client, socket, mountOver, clock, log });
    const nodeStatus = () => host.status();
    this.#backend = {
      cluster,
      reads,
      host,
      nodeStatus,
      engine,
      overlays,
      events,
      engineEvents,
      socket,
      version,
      clock,
      log,
    };
  }

  /** Serves this host, and its containers that mount the sockets. Throws ADDRESS_IN_USE. */
  async listenLocally(readOnlySocket: string): Promise<void> {
    const { engine, socket } = this.#backend;
    await listenUnix(this.#createFullServer(), socket);
    await listenUnix(this.#createReadOnlyServer(), readOnlySocket);
    if (usesDockerSocket(engine)) this.#remounter.start();
  }

  /** Returns a server whose clients all have the rights of `caller`. Whoever asks for it must listen, and close it. */
  createServer(caller: Caller): Server {
    const server = createServer(buildServerOptions(FULL_ACCESS));
    this.#addHandlers(server, { ...FULL_ACCESS, identifyCaller: () => caller });
    return server;
  }

  #createFullServer(): Server {
    const server = createServer(buildServerOptions(FULL_ACCESS));
    this.#localServers.push({
      server,
      connections: new ConnectionLimiter(server, { admitted: getConnectionLimit('administrators') }),
    });
    this.#addHandlers(server, FULL_ACCESS);
    return server;
  }

  /**
   * Clients of this server are not trusted. Idle connections (`pending`) and connections with a running request
   * (`admitted`) have separate limits.
   */
  #createReadOnlyServer(): Server {
    const server = createServer(buildServerOptions(READ_ONLY_ACCESS));
    const limit = getConnectionLimit('readOnlyRequests');
    const connections = new ConnectionLimiter(server, { pending: getConnectionLimit('readOnlyIdle'), admitted: limit });
    this.#localServers.push({ server, connections });
    this.#addHandlers(server, READ_ONLY_ACCESS, ({ socket }, response) => {
      if (!connections.admit(socket))
        throw swarmError('LIMIT_REACHED', { what: 'the number of open requests on the read-only socket', limit });
      response.once('finish', () => connections.release(socket));
    });
    return server;
  }

  /**
   * Serves clients on the network that have a certificate for this API. `names` returns the host names and addresses
   * for the server's certificate. `onListenResult` gets the error of each attempt to listen, or "".
   */
  listenNetwork(at: HostPort, names: () => readonly string[], onListenResult: (err: string) => void): void {
    const { cluster, clock, log } = this.#backend;
    const identifyCaller = async (socket: Duplex): Promise<Caller> => ({
      kind: 'user',
      holder: await listener.authenticate(socket as TLSSocket),
    });
    const addHandlers = (server: TlsServer): void => this.#addHandlers(server, { ...FULL_ACCESS, identifyCaller });
    const listener = new TlsListener(
      { at, cluster, names, onListenResult, clock, log, server: buildServerOptions(FULL_ACCESS) },
      addHandlers,
    );
    this.#tlsListener = listener;
    listener.start();
  }

  /** Must be called when this host's manager has started or stopped. */
  onManagerChanged(): void {
    this.#tlsListener?.onManagerChanged();
  }
  /** Must be called when `reads` returns a different source, so that no events are missed. */
  onReadsChanged(): void {
    this.#backend.events.restart();
  }

  async close(): Promise<void> {
    this.#backend.events.close();
    this.#remounter.close();
    await this.#tlsListener?.close();
    const closed = this.#localServers.map(({ server }) => new Promise((resolve) => server.close(resolve)));
    for (const { connections } of this.#localServers) connections.destroyAll();
    await Promise.all(closed);
    this.#backend.engine.close();
    this.#router.close();
  }

  /** Adds the handlers that all servers share. `admit` throws if too many requests are open. */
  #addHandlers(server: Server | TlsServer, policy: ListenerPolicy, admit?: RequestListener): void {
    const handle = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
      response.on('error', () => undefined); // the client has disconnected
      let caller: Caller | undefined;
      try {
        admit?.(request, response);
        caller = await policy.identifyCaller(request.socket);
        await this.#handleRequest(request, response, policy, caller);
      } catch (error) {
        if (!caller && !policy.readOnly) response.setHeader('Connection', 'close');
        this.#sendError(request, response, error);
      }
    };
    server.on(
      'request',
      serializeRequests((request, response) => void handle(request, response)),
    );
    onUpgrade(server, (request, socket, head) => void this.#handleUpgrade(request, socket, head, policy));
  }

  /**
   * `lastNewest` is the newest API version that the engine was last known to support. `redact`, if set, removes from a
   * response what the caller may not see.
   */
  async #handleRequest(
    request: IncomingMessage,
    response: ServerResponse,
    { readOnly }: ListenerPolicy,
    caller: Caller,
  ): Promise<void> {
    const { engine, version } = this.#backend;
    response.setHeader('Server', `swarmd/${version} (linux)`);
    response.setHeader('Ostype', 'linux');
    response.setHeader('Docker-Experimental', 'false');
    const { lastNewest } = engine.versions;
    if (lastNewest !== undefined) response.setHeader('Api-Version', formatApiVersion(lastNewest));
    rejectCrossSiteRequest(request);
    const { method = '', url: rawUrl = '/' } = request;
    const target = readOnly
      ? await validateReadRequest(request, parseRequestTarget(rawUrl))
      : parseRequestTarget(rawUrl);
    const call = createCall(response, caller);
    const handleLocally: LocalHandler = async ({ apiVersion, url, path, query }, node, redact) => {
      const match = findRoute(method, path);
      if (!match && redact) return forwardTranslated({ engine, response, url, apiVersion, call, redact });
      if (!match) return engine.forward(request, response, await engine.buildVersionedPath(url, apiVersion));
      const { route, params } = match;
      const api = apiVersion ?? NEWEST_API_VERSION;
      const result = await route({
        ...this.#backend,
        ...node,
        request,
        response,
        url,
        query,
        apiVersion,
        api,
        params,
        call,
        redact,
      });
      if (result) sendResponse(response, result);
    };
    await this.#router.handleRequest({ request, target, call }, response, handleLocally);
  }

  async #handleUpgrade(request: IncomingMessage, socket: Duplex, head: Buffer, policy: ListenerPolicy): Promise<void> {
    try {
      const caller = await policy.identifyCaller(request.socket);
      rejectCrossSiteRequest(request);
      const target = parseRequestTarget(request.url ?? '/');
      if (caller.kind !== 'user' || request.method !== 'POST' || target.path !== CONTROL_PATH)
        return await this.#router.handleUpgrade({ request, target, call: createCall(socket, caller) }, socket, head);
      await new Promise((resolve) => socket.write(UPGRADE_RESPONSE, resolve));
      if (socket.destroyed) return;
      socket.unshift(head);
      this.#serveControl(request.socket, caller);
    } catch (error) {
      this.#sendError(request, createResponseOnStream(socket, request), error);
    }
  }

  #sendError(request: IncomingMessage, response: ServerResponse, error: unknown): void {
    const { method = '', url = '' } = request;
    if (error instanceof AssertionFailure)
      queueMicrotask(() => {
        throw error;
      });
    if (hasCode(error, 'CANCELLED') && response.destroyed) return;
    if (!(error instanceof SwarmError)) this.#backend.log.error({ err: error, method, url }, 'a request failed');
    if (response.headersSent) return void response.destroy();
    const apiError =
      error instanceof SwarmError ? toDockerError(error) : swarmError('INTERNAL', { detail: getErrorMessage(error) });
    if (wantsPlainErrors(url)) {
      response
        .writeHead(apiError.httpStatus, { 'Content-Type': 'text/plain; charset=utf-8' })
        .end(`${apiError.message}\n`);
      return;
    }
    /** Whether the request is a write that only a manager can serve. */
    const needsManager = method !== 'GET' && !/\/swarm\/(init|join|leave|unlock)$/.test(url.split('?')[0] ?? '');
    sendResponse(response, toErrorResponse(apiError, needsManager));
  }
}

const buildServerOptions = (policy: ListenerPolicy): ServerOptions => ({
  // 0 disables these timeouts, because streams may be idle for days.
  requestTimeout: 0,
  keepAliveTimeout: 0,
  maxHeaderSize: policy.maxHeaderBytes,
  ...limitPipelining(policy.maxPipelinedRequests),
  // Some clients offer another protocol with every request, but our own responses use HTTP/1.1.
  shouldUpgradeCallback: (request) => !policy.readOnly && isProtocolSwitch(request),
});

/**
 * Whether the client really wants to switch protocols. curl offers HTTP/2 with any request, but only BuildKit uses it
 * here. Requests that swarmd handles itself are never upgraded.
 */
function isProtocolSwitch({ method = '', url = '/', headers }: IncomingMessage): boolean {
  const path = /^(?:\/v[\d.]+)?(\/[^?]*)/.exec(url)?.[1] ?? '/';
  const isHttp2 = /\bh2c\b/i.test(headers.upgrade ?? '');
  return isHttp2 ? path === '/session' || path === '/grpc' : findRoute(method, path) === undefined;
}

/**
 * Guards against CSRF: rejects requests from web pages of other sites, to which the browser adds its user's
 * certificate. Same-origin requests are allowed, since admin panels forward the requests of their own pages unchanged.
 * Over plain HTTP, browsers omit Sec-Fetch-Site. The Origin header alone does not prove that a request is cross-site,
 * so such requests pass, except for WebSockets. Throws WEB_PAGE_REFUSED.
 */
function rejectCrossSiteRequest({ headers }: IncomingMessage): void {
  const { origin, 'sec-fetch-site': site = 'none', upgrade = '' } = headers;
  // For WebSockets, browsers only send the Origin header, and no admin panel forwards that.
  const isWebSocket = origin !== undefined && /^websocket$/i.test(upgrade);
  if (site === 'cross-site' || site === 'same-site' || isWebSocket)
    throw swarmError('WEB_PAGE_REFUSED', { origin: (origin ?? site).slice(0, 200) });
}

/**
 * Creates the call context for a client's request. The abort signal is created lazily: most calls never need it, and
 * creating it would take a fifth of the time of a short request.
 */
function createCall(client: ServerResponse | Duplex, caller: Caller): ClusterCall {
  let signal: AbortSignal | undefined;
  return {
    caller,
    get signal() {
      return (signal ??= createDisconnectSignal(client));
    },
    author: caller.kind === 'user' ? `${caller.holder.name} (Docker API)` : 'Docker API',
  };
}

function createDisconnectSignal(client: ServerResponse | Duplex): AbortSignal {
  const controller = new AbortController();
  const abort = (): void => controller.abort(swarmError('CANCELLED', { why: 'the client has gone' }));
  if (client.destroyed) abort();
  else client.on('close', abort);
  return controller.signal;
}

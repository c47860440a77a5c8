/**
 * The Docker Engine API for a whole cluster. Handles requests about the swarm, and forwards all others to this host's
 * engine.
 *
 * Owns: its sockets. Never: keeps state of the cluster, or serves cross-site requests from browsers.
 */
import { createServer } from 'node:http';
import type { IncomingMessage, RequestListener, Server, ServerOptions, ServerResponse } from 'node:http';
import type { Server as TlsServer } from 'node:https';
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { TLSSocket } from 'node:tls';
import { translated } from '../engine/proxy/translated.js';
import { AssertionFailure } from '../lib/assert.js';
import type { Clock } from '../lib/clock.js';
import type { EngineGuard } from '../engine/client.js';
import { hasCode, messageOf, SwarmError, swarmError } from '../lib/errors.js';
import { limits } from '../lib/limits.js';
import type { Log } from '../lib/log.js';
import { connectionsMax } from '../lib/open-files.js';
import type { HostPort } from '../proto/rpc/address.js';
import type { Caller } from '../proto/rpc/caller.js';
import { Connections } from '../proto/rpc/connections.js';
import type { Call, ClusterApi, ClusterReads } from '../model/cluster-api.js';
import { EngineEvents } from './engine-events.js';
import { NodeRouter, type LocalAnswer } from './node-router.js';
import { directWay, EngineProxy } from '../engine/proxy/proxy.js';
import { EventFeed } from './events.js';
import type { Backend } from './exchange.js';
import { errorAnswer, responseOn, send } from '../engine/http/answer.js';
import { offersProtocol } from '../engine/http/headers.js';
import type { HostApi } from './host.js';
import { MountedSockets, mountOver } from './mounted-sockets.js';
import { TlsListener } from './tls-listener.js';
import { Overlays } from '../engine/overlays.js';
import { inOrder, limitPipelining } from '../engine/http/pipelining.js';
import { checkedRead } from './read-only.js';
import { findRoute } from './routes/table.js';
import { isAtDockers } from './socket-mounts.js';
import { targetOf } from '../engine/http/target.js';
import { listenUnix } from './unix-socket.js';
import { onUpgrade } from '../engine/http/upgrades.js';
import { NEWEST, versionText, wantsPlainErrors } from '../engine/versions.js';

export interface DockerApiOptions {
  /** Returns the cluster's API. Throws an error with the reason if this host cannot serve it. */
  cluster: () => ClusterApi;
  /** Like `cluster`, but only for reads, which some workers serve too. */
  reads: () => ClusterReads;
  host: HostApi;
  /** Serves the control API on a client's connection, as the control socket would. */
  serveControl: (socket: Socket, caller: Caller) => void;
  /** Address of the container engine. */
  engine: string;
  guard?: EngineGuard | undefined;
  /** Path of the socket that gives the API to containers of this host. */
  socket: string;
  /** Version of swarmd. */
  version: string;
  clock: Clock;
  log: Log;
}

interface Access {
  /** Whether only reads are allowed, for proxies and monitors. */
  readOnly: boolean;
  headerBytes: number;
  pipelined: number;
  /** Throws if the client has no access. */
  callerOf: (socket: Duplex) => Caller | Promise<Caller>;
}
const FULL: Access = {
  readOnly: false,
  headerBytes: limits.api_header_bytes_max,
  pipelined: limits.admin_pipelined_requests_max,
  callerOf: () => ({ kind: 'local' }),
};
const READ_ONLY: Access = {
  readOnly: true,
  headerBytes: limits.read_only_header_bytes_max,
  pipelined: limits.pipelined_requests_max,
  callerOf: () => ({ kind: 'local', isReader: true }),
};

/** A request for this path upgrades its connection to the control API (gRPC). */
const CONTROL = '/swarm/control';
const SWITCHED = 'HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n';

export class DockerApi {
  readonly #backend: Backend;
  readonly #router: NodeRouter;
  readonly #local: { server: Server; connections: Connections }[] = [];
  readonly #mounted: MountedSockets;
  readonly #serveControl: DockerApiOptions['serveControl'];
  #tlsListener: TlsListener | undefined;

  constructor(options: DockerApiOptions) {
    const { cluster, reads, host, engine: addr, guard, socket, version, clock, log } = options;
    this.#serveControl = options.serveControl;
    const engine = new EngineProxy(addr, clock, directWay(addr, guard));
    const overlays = new Overlays(engine.client);
    const events = new EventFeed({ reads, clock, log });
    const engineEvents = new EngineEvents(engine.client, overlays, log);
    this.#router = new NodeRouter({ cluster, host, engine, events, clock, log });
    this.#mounted = new MountedSockets({ engine: engine.client, socket, mountOver, clock, log });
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
    await listenUnix(this.#fullServer(), socket);
    await listenUnix(this.#readOnlyServer(), readOnlySocket);
    if (isAtDockers(engine)) this.#mounted.start();
  }

  #fullServer(): Server {
    const server = createServer(optionsFor(FULL));
    this.#local.push({ server, connections: new Connections(server, { admitted: connectionsMax('administrators') }) });
    this.#equip(server, FULL);
    return server;
  }

  /**
   * Clients of this server are not trusted. A connection counts as admitted only while one of its requests is being
   * handled.
   */
  #readOnlyServer(): Server {
    const server = createServer(optionsFor(READ_ONLY));
    const limit = connectionsMax('readOnlyRequests');
    const connections = new Connections(server, { pending: connectionsMax('readOnlyIdle'), admitted: limit });
    this.#local.push({ server, connections });
    this.#equip(server, READ_ONLY, ({ socket }, response) => {
      if (!connections.admit(socket))
        throw swarmError('LIMIT_REACHED', { what: 'the number of open requests on the read-only socket', limit });
      response.once('finish', () => connections.release(socket));
    });
    return server;
  }

  /** Serves clients on the network that have a certificate for this API. */
  listenNetwork(at: HostPort, names: () => readonly string[], onOutcome?: (err: string) => void): void {
    const { cluster, clock, log } = this.#backend;
    const callerOf = async (socket: Duplex): Promise<Caller> => ({
      kind: 'user',
      holder: await listener.holderOf(socket as TLSSocket),
    });
    const equip = (server: TlsServer): void => this.#equip(server, { ...FULL, callerOf });
    const listener = new TlsListener({ at, cluster, names, onOutcome, clock, log, server: optionsFor(FULL) }, equip);
    this.#tlsListener = listener;
    listener.start();
  }

  /** Must be called when this host's manager has started or stopped. */
  managerChanged(): void {
    this.#tlsListener?.changed();
  }
  /** Must be called when `reads` returns a different source, so that no events are missed. */
  readsChanged(): void {
    this.#backend.events.watchAgain();
  }

  async close(): Promise<void> {
    this.#backend.events.close();
    this.#mounted.close();
    await this.#tlsListener?.close();
    const closed = this.#local.map(({ server }) => new Promise((resolve) => server.close(resolve)));
    for (const { connections } of this.#local) connections.destroyAll();
    await Promise.all(closed);
    this.#backend.engine.close();
    this.#router.close();
  }

  /** Adds the handlers that all servers share. `admit` throws if too many requests are open. */
  #equip(server: Server | TlsServer, access: Access, admit?: RequestListener): void {
    const answer = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
      response.on('error', () => undefined); // the client has disconnected
      let caller: Caller | undefined;
      try {
        admit?.(request, response);
        caller = await access.callerOf(request.socket);
        await this.#answer(request, response, access, caller);
      } catch (error) {
        if (!caller && !access.readOnly) response.setHeader('Connection', 'close');
        this.#refuse(request, response, error);
      }
    };
    server.on(
      'request',
      inOrder((request, response) => void answer(request, response)),
    );
    // The read-only socket accepts an upgrade request only to reject it.
    if (access.readOnly)
      onUpgrade(server, offersProtocol, (request, socket) => void answer(request, responseOn(socket, request)));
    else onUpgrade(server, isHijack, (request, socket, head) => void this.#upgrade(request, socket, head, access));
  }

  async #answer(
    request: IncomingMessage,
    response: ServerResponse,
    { readOnly }: Access,
    caller: Caller,
  ): Promise<void> {
    const { engine, version } = this.#backend;
    response.setHeader('Server', `swarmd/${version} (linux)`);
    response.setHeader('Ostype', 'linux');
    response.setHeader('Docker-Experimental', 'false');
    const { lastNewest } = engine.versions;
    if (lastNewest !== undefined) response.setHeader('Api-Version', versionText(lastNewest));
    refuseOtherSites(request);
    const { method = '', url: whole = '/' } = request;
    const target = readOnly ? await checkedRead(request, targetOf(whole)) : targetOf(whole);
    const call = callOf(response, caller);
    const locally: LocalAnswer = async ({ asked, url, path, query }, node, redact) => {
      const match = findRoute(method, path);
      if (!match && redact) return translated({ engine, response, url, asked, call, redact });
      if (!match) return engine.forward(request, response, await engine.pathOf(url, asked));
      const { route, params } = match;
      const api = asked ?? NEWEST;
      const answer = await route({
        ...this.#backend,
        ...node,
        request,
        response,
        url,
        query,
        asked,
        api,
        params,
        call,
        redact,
      });
      if (answer) send(response, answer);
    };
    await this.#router.answer({ request, target, call }, response, locally);
  }

  async #upgrade(request: IncomingMessage, socket: Duplex, head: Buffer, access: Access): Promise<void> {
    try {
      const caller = await access.callerOf(socket);
      refuseOtherSites(request);
      const target = targetOf(request.url ?? '/');
      if (caller.kind !== 'user' || request.method !== 'POST' || target.path !== CONTROL)
        return await this.#router.upgrade({ request, target, call: callOf(socket, caller) }, socket, head);
      await new Promise((resolve) => socket.write(SWITCHED, resolve));
      if (socket.destroyed) return;
      socket.unshift(head);
      this.#serveControl(request.socket, caller);
    } catch (error) {
      this.#refuse(request, responseOn(socket, request), error);
    }
  }

  #refuse(request: IncomingMessage, response: ServerResponse, error: unknown): void {
    const { method = '', url = '' } = request;
    if (error instanceof AssertionFailure)
      queueMicrotask(() => {
        throw error;
      });
    if (hasCode(error, 'CANCELLED') && response.destroyed) return;
    if (!(error instanceof SwarmError)) this.#backend.log.error({ err: error, method, url }, 'a request failed');
    if (response.headersSent) return void response.destroy();
    const known = error instanceof SwarmError ? error : swarmError('INTERNAL', { detail: messageOf(error) });
    if (wantsPlainErrors(url)) {
      response.writeHead(known.httpStatus, { 'Content-Type': 'text/plain; charset=utf-8' }).end(`${known.message}\n`);
      return;
    }
    const isManagers = method !== 'GET' && !/\/swarm\/(init|join|leave|unlock)$/.test(url.split('?')[0] ?? '');
    send(response, errorAnswer(known, isManagers));
  }
}

/**
 * The return type is explicit, since we compile against the types of the oldest supported Node.js, which lack
 * `shouldUpgradeCallback`.
 */
const optionsFor = (
  access: Access,
): ServerOptions & { shouldUpgradeCallback: (request: IncomingMessage) => boolean } => ({
  // Streams may be idle for days.
  requestTimeout: 0,
  keepAliveTimeout: 0,
  maxHeaderSize: access.headerBytes,
  ...limitPipelining(access.pipelined),
  // Some clients offer another protocol with every request, but our own responses use HTTP/1.1.
  shouldUpgradeCallback: (request) => !access.readOnly && isHijack(request),
});

/**
 * Whether the client really wants to switch protocols. curl offers HTTP/2 with any request, but only BuildKit uses it
 * here. Requests that we handle ourselves are never upgraded.
 */
function isHijack({ method = '', url = '/', headers }: IncomingMessage): boolean {
  const path = /^(?:\/v[\d.]+)?(\/[^?]*)/.exec(url)?.[1] ?? '/';
  const isHttp2 = /\bh2c\b/i.test(headers.upgrade ?? '');
  return isHttp2 ? path === '/session' || path === '/grpc' : findRoute(method, path) === undefined;
}

/**
 * Guards against CSRF: rejects requests from web pages of other sites, to which the browser adds its user's
 * certificate. Same-origin requests are allowed, since admin panels forward the requests of their own pages unchanged.
 * Over plain HTTP, browsers only send an Origin header, which proves nothing here. Throws WEB_PAGE_REFUSED.
 */
function refuseOtherSites({ headers }: IncomingMessage): void {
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
function callOf(client: ServerResponse | Duplex, caller: Caller): Call {
  let signal: AbortSignal | undefined;
  return {
    caller,
    get signal() {
      return (signal ??= untilGone(client));
    },
    author: caller.kind === 'user' ? `${caller.holder.name} (Docker API)` : 'Docker API',
  };
}

function untilGone(client: ServerResponse | Duplex): AbortSignal {
  const gone = new AbortController();
  const abort = (): void => gone.abort(swarmError('CANCELLED', { why: 'the client has gone' }));
  if (client.destroyed) abort();
  else client.on('close', abort);
  return gone.signal;
}

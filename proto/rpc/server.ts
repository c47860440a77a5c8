/**
 * A gRPC server behind a local socket and a TLS port. Owns its listeners and connections. The caller is identified once
 * for each connection, when it is accepted. Each call is then checked against the access rules (policy.ts) before its
 * handler runs. A connection never outlives the certificate with which it was opened. When that expires, or its root is
 * no longer trusted, the client must reconnect with its new one.
 */
import {
  experimental,
  Server,
  ServerCredentials,
  type ServiceDefinition,
  type UntypedServiceImplementation,
} from '@grpc/grpc-js';
import type { X509Certificate } from 'node:crypto';
import { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { TLSSocket } from 'node:tls';
import type { Clock, Millis } from '../../lib/clock.js';
import { SwarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';
import { getConnectionLimit } from '../../lib/open-files.js';
import { parseAddr } from './address.js';
import { createAuthInterceptor, type AuthorizationOptions } from './authorize.js';
import type { Caller } from './caller.js';
import { verifyNodeCertificate, verifyOrigin, type NodeCertificateInfo } from './certificate.js';
import type { LiveIdentity } from './identity.js';
import { listenTls, listenUnix, type AcceptedConnection, type RpcListener } from './listener.js';
import { EvictingPool, RateLimitedLog } from './anonymous-limits.js';
import { closeWhenHostIsGone, PEER_SILENCE_MAX, wrapSocket, type TcpConnection } from './tcp-connection.js';
import { readTunnelId } from './tunnel.js';

const PING_EVERY_MS = 10_000;
/** Authenticated callers keep their connections for as long as their hosts respond: see tcp-connection.ts. */
const ANONYMOUS_PING_TIMEOUT_MS = 20_000;
/** A connection without calls ends after this time. A client that still needs one opens another with its next call. */
const IDLE_MS = 30_000;
/** How long streams may continue after their connection's certificate has expired, or its root is no longer trusted. */
const EXPIRY_GRACE_MS = 10_000;
/** Long enough to join the cluster. A caller whose certificate was rejected then reconnects, and is checked again. */
const ANONYMOUS_LIFETIME_MS = 30_000;

/**
 * How long a connection may take to close after its calls were cancelled, so that their callers get the cancellation.
 */
const CLOSE_FLUSH_MS = 100;

/** Hands one accepted connection to grpc-js, and can later drain or close it. */
type Injector = Pick<ReturnType<Server['createConnectionInjector']>, 'drain' | 'destroy'>;
interface OpenConnection {
  injector: Injector;
  /** Whether the certificate with which it was opened is still trusted. Missing if it needs none. */
  isTrusted?: () => boolean;
}

/** Looks up in the cluster's state what a node with a valid certificate is currently allowed to do. */
export interface NodeAuthState {
  /** Whether the node was removed from the cluster, and raft no longer needs its vote. */
  isRemoved: (nodeId: string) => boolean;
  /** Whether a node with a manager's certificate has become a worker since that was issued. */
  wasDemoted: (certificate: NodeCertificateInfo) => boolean;
  /** Whether a worker may read the cluster's state. */
  isReader: (nodeId: string) => boolean;
}

interface RpcServerOptions extends Partial<NodeAuthState>, Pick<AuthorizationOptions, 'refusalByRole'> {
  clock: Clock;
  log: Log;
  idleMs?: Millis;
  /**
   * The maximum number of anonymous connections: those without a valid certificate. Such callers are also called
   * "strangers".
   */
  strangersMax?: number;
}

export class RpcServer {
  readonly #clock: Clock;
  readonly #log: Log;
  readonly #isRemoved: (nodeId: string) => boolean;
  readonly #wasDemoted: (certificate: NodeCertificateInfo) => boolean;
  readonly #mayWorkerRead: (nodeId: string) => boolean;
  readonly #refusalByRole: AuthorizationOptions['refusalByRole'];
  readonly #grpc: Server;
  /** For callers without a valid certificate: the same services and checks, with lower limits. */
  readonly #anonymousGrpc: Server;
  readonly #anonymousPool: EvictingPool;
  readonly #anonymousLog: RateLimitedLog;
  readonly #listeners: RpcListener[] = [];
  readonly #connections = new Map<Duplex, OpenConnection>();
  /**
   * By node id: the host from which each manager last connected. Connections from these hosts skip the handshake queue,
   * since no agent can be served without the links between managers.
   */
  readonly #managerHosts = new Map<string, string>();
  #closing = false;
  #onLastClosed: (() => void) | undefined;

  constructor(options: RpcServerOptions) {
    this.#clock = options.clock;
    this.#log = options.log;
    this.#isRemoved = options.isRemoved ?? (() => false);
    this.#wasDemoted = options.wasDemoted ?? (() => false);
    this.#mayWorkerRead = options.isReader ?? (() => false);
    this.#refusalByRole = options.refusalByRole;
    const baseOptions = {
      'grpc.max_send_message_length': limits.message_bytes_max,
      'grpc.keepalive_time_ms': PING_EVERY_MS,
      'grpc.keepalive_timeout_ms': PEER_SILENCE_MAX,
      'grpc.max_connection_idle_ms': options.idleMs ?? IDLE_MS,
      'grpc.enable_channelz': 0,
    };
    this.#grpc = new Server({ ...baseOptions, 'grpc.max_receive_message_length': limits.message_bytes_max });
    this.#anonymousGrpc = new Server({
      ...baseOptions,
      'grpc.max_receive_message_length': limits.stranger_message_bytes_max,
      'grpc.keepalive_timeout_ms': ANONYMOUS_PING_TIMEOUT_MS,
      'grpc.max_concurrent_streams': limits.stranger_calls_max,
    });
    this.#anonymousPool = new EvictingPool(options.strangersMax ?? getConnectionLimit('strangers'));
    this.#anonymousLog = new RateLimitedLog(options.clock, options.log);
  }

  /**
   * Receives tunnels: raw connections that nodes open so that a manager can reach their containers, images and volumes.
   * By default they are closed. `id`: the tunnel id that the node has sent.
   */
  onTunnel: (nodeId: string, id: string, stream: Duplex) => void = (_nodeId, _id, stream) => void stream.destroy();

  /** May be called at any time, also while listening. */
  addService(definition: ServiceDefinition, handlers: UntypedServiceImplementation): void {
    for (const server of [this.#grpc, this.#anonymousGrpc]) server.addService(definition, handlers);
  }
  removeService(definition: ServiceDefinition): void {
    for (const server of [this.#grpc, this.#anonymousGrpc]) server.removeService(definition);
  }

  /** Throws ADDRESS_IN_USE if another process listens at `path`. */
  async listenUnix(path: string, mode = 0o660): Promise<void> {
    this.#listeners.push(await listenUnix(path, mode, (connection) => this.#accept(connection, { kind: 'local' })));
  }

  /** Resolves with the address at which it listens, "host:port". Throws ADDRESS_IN_USE. */
  async listenTls(addr: string, identity: LiveIdentity): Promise<string> {
    const listener = await listenTls(
      parseAddr(addr, 'listen address'),
      identity,
      (connection) => this.#acceptTls(connection, identity),
      (peer, reason) => this.#anonymousLog.info({ peer, reason }, 'a connection failed'),
      (host) => [...this.#managerHosts.values()].includes(host),
    );
    const unwatch = identity.watch(() => this.#drainUntrusted());
    const close = (): void => {
      unwatch();
      listener.close();
    };
    this.#listeners.push({ ...listener, close });
    return listener.addr;
  }

  /** Serves a connection whose caller another server has identified. */
  serve(connection: Pick<AcceptedConnection, 'socket' | 'peer'>, caller: Caller): void {
    this.#accept(connection, caller);
  }

  /** Accepts no new connections, lets calls finish for `graceMs`, and then cancels them. */
  async close({ graceMs }: { graceMs: Millis }): Promise<void> {
    this.#closing = true;
    for (const listener of this.#listeners) listener.close();
    for (const { injector } of this.#connections.values()) injector.drain(graceMs);
    // Node.js waits for the other side to close too, which a dead peer never does.
    const cancel = this.#clock.after(graceMs + CLOSE_FLUSH_MS, () => {
      for (const socket of this.#connections.keys()) socket.destroy();
    });
    if (this.#connections.size > 0) await new Promise<void>((resolve) => (this.#onLastClosed = resolve));
    cancel();
    for (const server of [this.#grpc, this.#anonymousGrpc]) server.forceShutdown();
  }

  /**
   * Identifies the caller by its certificate. A caller without a valid one is served as anonymous: `refused` says why
   * its certificate was rejected, and `early` is set if the certificate is genuine but not valid yet.
   */
  #acceptTls(connection: AcceptedConnection, identity: LiveIdentity): void {
    const acceptAnonymous = (refused: SwarmError | undefined, notYetValid?: NodeCertificateInfo): void =>
      connection.tunnel
        ? void connection.tunnel.destroy()
        : this.#accept(
            connection,
            { kind: 'anonymous', refused, early: notYetValid },
            this.#clock.now() + ANONYMOUS_LIFETIME_MS,
          );
    if (!connection.certificate) return acceptAnonymous(undefined);
    const verified = this.#tryVerify(connection.certificate, connection.intermediates, identity);
    if (verified instanceof SwarmError) {
      const ignoringDates = this.#tryVerify(connection.certificate, connection.intermediates, identity, verifyOrigin);
      const isNotYetValid = !(ignoringDates instanceof SwarmError) && this.#clock.now() < ignoringDates.notBefore;
      return acceptAnonymous(verified, isNotYetValid ? ignoringDates : undefined);
    }
    const { nodeId, clusterId, role, notAfter } = verified;
    const { certificate, intermediates, tunnel } = connection;
    const isTrusted = (): boolean =>
      identity.current.rootPem.includes(verified.root) ||
      !(this.#tryVerify(certificate, intermediates, identity) instanceof SwarmError);
    if (role === 'manager') this.#managerHosts.set(nodeId, parseAddr(connection.peer, 'peer').host);
    else this.#managerHosts.delete(nodeId);
    if (tunnel) return this.#acceptTunnel(tunnel, nodeId, notAfter, isTrusted);
    this.#accept(connection, { kind: 'node', nodeId, clusterId, role }, notAfter, {
      wasDemoted: () => this.#wasDemoted(verified),
      isTrusted,
    });
  }

  #acceptTunnel(socket: TLSSocket, nodeId: string, expiresAt: Millis, isTrusted: () => boolean): void {
    if (this.#closing || this.#isRemoved(nodeId)) return void socket.destroy();
    const destroy = (): void => void socket.destroy();
    this.#track(
      socket,
      { injector: { drain: (ms) => void this.#clock.after(ms, destroy), destroy }, isTrusted },
      expiresAt,
    );
    void readTunnelId(socket).then((id) => (id === undefined ? destroy() : this.onTunnel(nodeId, id, socket)));
  }

  /**
   * Returns the certificate's content, or the error if it is invalid. `intermediates` are the intermediate certificates
   * that the peer has sent, which a connection has in its field `intermediates`.
   */
  #tryVerify(
    certificate: X509Certificate,
    intermediates: AcceptedConnection['intermediates'],
    identity: LiveIdentity,
    verify = verifyNodeCertificate,
  ): ReturnType<typeof verifyNodeCertificate> | SwarmError {
    try {
      return verify(certificate, identity.current, this.#clock.now(), intermediates);
    } catch (error) {
      if (error instanceof SwarmError) return error;
      throw error;
    }
  }

  #drainUntrusted(): void {
    for (const { injector, isTrusted } of this.#connections.values())
      if (isTrusted && !isTrusted()) injector.drain(EXPIRY_GRACE_MS);
  }

  #accept(
    { socket, peer }: Pick<AcceptedConnection, 'socket' | 'peer'>,
    caller: Caller,
    expiresAt?: Millis,
    { wasDemoted, isTrusted }: { wasDemoted?: () => boolean; isTrusted?: () => boolean } = {},
  ): void {
    if (this.#closing) return void socket.destroy();
    const isAnonymous = caller.kind === 'anonymous';
    const rejectionLog = isAnonymous ? this.#anonymousLog : this.#log;
    const connection = this.#watchHost(socket);
    const credentials = experimental.createServerCredentialsWithInterceptors(ServerCredentials.createInsecure(), [
      createAuthInterceptor({
        caller,
        isRemoved: this.#isRemoved,
        ...(wasDemoted && { wasDemoted }),
        isReader: this.#mayWorkerRead,
        refusalByRole: this.#refusalByRole,
        peer,
        connection,
        log: this.#log,
        rejectionLog,
      }),
    ]);
    const injector = (isAnonymous ? this.#anonymousGrpc : this.#grpc).createConnectionInjector(credentials);
    if (isAnonymous) this.#anonymousPool.add(socket, parseAddr(peer, 'peer').host);
    socket.on('error', (error: Error) => this.#log.debug({ peer, reason: error.message }, 'a connection broke'));
    this.#track(socket, { injector, ...(isTrusted && { isTrusted }) }, expiresAt);
    injector.injectConnection(socket);
  }

  /** Closes the connection once the peer's host stops responding. Returns undefined unless this is a TCP socket. */
  #watchHost(socket: Duplex): TcpConnection | undefined {
    if (!(socket instanceof Socket) || socket.remotePort === undefined) return undefined;
    const connection = wrapSocket(socket);
    closeWhenHostIsGone(socket, connection, this.#clock, PING_EVERY_MS);
    return connection;
  }

  /** Tracks the connection until it closes, and drains it when its certificate expires. */
  #track(socket: Duplex, open: OpenConnection, expiresAt: Millis | undefined): void {
    const { injector } = open;
    const cancelExpiry =
      expiresAt === undefined
        ? undefined
        : this.#clock.after(expiresAt - this.#clock.now(), () => injector.drain(EXPIRY_GRACE_MS));
    this.#connections.set(socket, open);
    socket.once('close', () => {
      cancelExpiry?.();
      injector.destroy();
      this.#anonymousPool.delete(socket);
      this.#connections.delete(socket);
      if (this.#connections.size === 0) this.#onLastClosed?.();
    });
  }
}

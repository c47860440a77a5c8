/** gRPC connections to a local socket or to another node, and promise-based calls that throw SwarmErrors. */
import {
  ChannelCredentials,
  Metadata,
  status,
  type CallOptions,
  type ChannelOptions,
  type Client,
  type ClientOptions,
  type ClientReadableStream,
  type ClientUnaryCall,
  type requestCallback,
  type ServiceError,
} from '@grpc/grpc-js';
import type { Socket } from 'node:net';
import { createSecureContext, type PeerCertificate, type SecureContext } from 'node:tls';
import { X509Certificate } from 'node:crypto';
import { SystemClock, type Millis } from '../../lib/clock.js';
import { getErrorMessage, swarmError, type SwarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { toTrustAnchors } from './anchors.js';
import { AUTHOR_KEY, encodeAuthorHeader } from './author.js';
import { readNodeCertificate, ROLE_UNITS } from './certificate.js';
import { stateOwnLevel } from './feature-level.js';
import { buildTlsOptions, type Identity, type LiveIdentity } from './identity.js';
import { closeWhenHostIsGone, PEER_SILENCE_MAX, wrapSocket, type TcpConnection } from './tcp-connection.js';
import { withSocketHook } from './tcp-hook.js';
import { CODE_KEY, fromServiceError } from './wire-error.js';

export type RpcTarget =
  /** The daemon on this host. */
  | { unix: string }
  /**
   * A manager. Both sides prove their identity. A `LiveIdentity` is this node's certificate and key, and follows their
   * renewals.
   */
  | { addr: string; identity: LiveIdentity; /** The expected manager. Default: any. */ nodeId?: string }
  /** A manager, for a node that has no certificate yet. Only the manager proves its identity. */
  | { addr: string; rootPem: string }
  /**
   * Any server, without proof of its identity. Only for data that is verified by other means. `shows` is the identity
   * that the client presents.
   */
  | { addr: string; trust: 'nobody'; shows?: LiveIdentity | undefined };

export interface ConnectOptions {
  /**
   * Keepalive pings detect a lost peer, even while a stream is idle. `often`: also detects a hung process, for calls
   * that a user waits for. `host`: detects only a host that is gone. `seldom`: for connections that every node has, and
   * that monitor their peer themselves.
   */
  keepalive?: keyof typeof KEEPALIVE_PRESETS;
  /** Called when the peer's kernel has accepted a TCP connection, before the TLS handshake. */
  onConnection?: (connection: TcpConnection) => void;
  /**
   * A write completes only when the connection has taken it. By default grpc-js completes it at once, and buffers up to
   * a megabyte of messages, so that it could retry the call.
   */
  unbuffered?: true;
}

const PING_PERIOD: Millis = 2_500;
const buildKeepaliveOptions = (interval: Millis, timeout: Millis): ChannelOptions => ({
  'grpc.keepalive_time_ms': interval,
  'grpc.keepalive_timeout_ms': timeout,
  'grpc.keepalive_permit_without_calls': 1,
});
const KEEPALIVE_PRESETS = {
  often: buildKeepaliveOptions(PING_PERIOD, 6_000),
  host: buildKeepaliveOptions(PING_PERIOD, PEER_SILENCE_MAX),
  seldom: buildKeepaliveOptions(20_000, PEER_SILENCE_MAX),
};
const BASE_CHANNEL_OPTIONS: ChannelOptions = {
  'grpc.max_receive_message_length': limits.message_bytes_max,
  'grpc.max_send_message_length': limits.message_bytes_max,
  // gRPC's defaults are 1 s to 2 min, which is too long for nodes that wait for a manager to return.
  'grpc.initial_reconnect_backoff_ms': 100,
  'grpc.min_reconnect_backoff_ms': 100,
  'grpc.max_reconnect_backoff_ms': 2_000,
  // The cluster's own traffic uses no proxy, and requests no service configuration from DNS. Clients share no
  // connections, so closing a client closes its connection.
  'grpc.enable_http_proxy': 0,
  'grpc.service_config_disable_resolution': 1,
  'grpc.use_local_subchannel_pool': 1,
  'grpc.enable_channelz': 0, // its statistics are not used, and would slow down each call
  // The server name in the TLS handshake. It is the name of the manager role, not a host name, since a manager's
  // address proves nothing (and RFC 6066 allows no IP address there).
  'grpc.ssl_target_name_override': ROLE_UNITS.manager,
};

export type ClientConstructor<C extends Client> = new (
  address: string,
  credentials: ChannelCredentials,
  options?: ClientOptions,
) => C;

/**
 * Returns a client of one service at `target`. It connects with its first call, and again when needed. Each call states
 * this version's feature level. Callers must `close()` it after use.
 */
export function connect<C extends Client>(
  Service: ClientConstructor<C>,
  target: RpcTarget,
  options: ConnectOptions = {},
): C {
  const address = 'unix' in target ? `unix:${target.unix}` : `dns:${target.addr}`;
  const onSocket = (socket: Socket): void => {
    const connection = wrapSocket(socket);
    if (options.keepalive === 'host') closeWhenHostIsGone(socket, connection, systemClock, PING_PERIOD);
    options.onConnection?.(connection);
  };
  const credentials =
    'unix' in target ? createCredentials(target) : withSocketHook(createCredentials(target), onSocket);
  return new Service(address, credentials, {
    ...BASE_CHANNEL_OPTIONS,
    callInvocationTransformer: (call) => ({ ...call, metadata: stateOwnLevel(call.metadata) }),
    ...(options.keepalive && KEEPALIVE_PRESETS[options.keepalive]),
    ...(options.unbuffered && { 'grpc.per_rpc_retry_buffer_size': 0 }),
  });
}

type UnaryShape<Request, Response> = (argument: Request, callback: requestCallback<Response>) => ClientUnaryCall;
/** The names of a client's unary methods, as in the .proto file. */
export type UnaryMethod<C extends Client> = {
  [K in keyof C]: K extends Capitalize<string & K> ? (C[K] extends UnaryShape<never, object> ? K : never) : never;
}[keyof C];
export type RpcRequest<C, M extends keyof C> = C[M] extends UnaryShape<infer Request, infer _> ? Request : never;
export type RpcResponse<C, M extends keyof C> = C[M] extends UnaryShape<never, infer Response> ? Response : never;

export interface UnaryOptions {
  /** Timeout of the call. Default: 10 s. */
  timeoutMs?: Millis;
  signal?: AbortSignal;
  /** The user on whose behalf a manager forwards the call. */
  author?: string;
}

/** In simulation tests, clients run in virtual time and cannot use the deadline, so they read the timeout instead. */
export type TimedCallOptions = CallOptions & { timeoutMs?: Millis };

const TIMEOUT_MS = 10_000;
const systemClock = new SystemClock(); // grpc-js expects a deadline in the system's time

/**
 * Calls `client.method(request)`. Throws the error of the other side with its code, UNREACHABLE with the address on a
 * timeout, and CANCELLED if `signal` was aborted.
 */
export function unary<C extends Client, M extends UnaryMethod<C>>(
  client: C,
  method: M,
  request: RpcRequest<C, M>,
  { timeoutMs = TIMEOUT_MS, signal, author }: UnaryOptions = {},
): Promise<RpcResponse<C, M>> {
  type Untyped = (
    request: unknown,
    metadata: Metadata,
    options: TimedCallOptions,
    done: requestCallback<RpcResponse<C, M>>,
  ) => ClientUnaryCall;
  return new Promise((resolve, reject) => {
    const createCancelledError = (): SwarmError =>
      swarmError('CANCELLED', { why: getErrorMessage(signal?.reason) }, { cause: signal?.reason });
    if (signal?.aborted) return reject(createCancelledError());
    const callOptions = { deadline: systemClock.now() + timeoutMs, timeoutMs };
    const metadata = new Metadata();
    if (author) metadata.set(AUTHOR_KEY, encodeAuthorHeader(author));
    const call = (client[method] as Untyped).call(client, request, metadata, callOptions, (error, response) => {
      signal?.removeEventListener('abort', abort);
      if (!error) resolve(response as RpcResponse<C, M>);
      else
        reject(
          signal?.aborted ? createCancelledError() : toCallError(client, String(method), mapServerCancellation(error)),
        );
    });
    const abort = (): void => call.cancel();
    signal?.addEventListener('abort', abort, { once: true });
  });
}

/**
 * Passes the messages of a stream to `sink`, with backpressure. Resolves at the end of the stream. Rejects with the
 * error of the other side, and with CANCELLED if `signal` was aborted.
 */
export function relayStream<Message>(
  client: Client,
  method: string,
  stream: ClientReadableStream<Message>,
  sink: { write(message: Message): boolean; onDrain(listener: () => void): void },
  signal: AbortSignal,
): Promise<void> {
  const cancel = (): void => stream.cancel();
  const relayed = new Promise<void>((resolve, reject) => {
    stream.on('data', (message: Message) => {
      if (sink.write(message)) return;
      stream.pause();
      sink.onDrain(() => stream.resume());
    });
    stream.on('end', resolve);
    stream.on('error', (error: ServiceError) => reject(toCallError(client, method, error)));
  });
  if (signal.aborted) cancel();
  signal.addEventListener('abort', cancel, { once: true });
  return relayed.finally(() => signal.removeEventListener('abort', cancel));
}

/**
 * Reports a call that the server has cancelled as UNAVAILABLE. A server that stops cancels its calls, and the caller
 * should try another server.
 */
function mapServerCancellation(error: ServiceError): ServiceError {
  const isCancelledByServer = error.code === status.CANCELLED && error.metadata.get(CODE_KEY).length === 0;
  return isCancelledByServer
    ? Object.assign(error, { code: status.UNAVAILABLE, details: 'the connection was ended' })
    : error;
}

/** Converts the error of a stream or a plain callback to a SwarmError, which names `method`. */
export function toCallError(client: Client, method: string, error: ServiceError): SwarmError {
  const addr = client
    .getChannel()
    .getTarget()
    .replace(/^(?:dns|unix):/, '');
  return fromServiceError(error, addr, method);
}

function createCredentials(target: RpcTarget): ChannelCredentials {
  if ('unix' in target) return ChannelCredentials.createInsecure();
  if ('identity' in target) {
    const { identity, nodeId } = target;
    return ChannelCredentials.createFromSecureContext(createLiveContext(identity), {
      checkServerIdentity: (_, certificate) => checkManagerCertificate(certificate, identity.current.clusterId, nodeId),
    });
  }
  if ('rootPem' in target) {
    const { rootPem } = target;
    return ChannelCredentials.createFromSecureContext(
      createSecureContext({ ca: toTrustAnchors(rootPem), minVersion: 'TLSv1.3' }),
      {
        checkServerIdentity: (_, certificate) => checkManagerCertificate(certificate),
      },
    );
  }
  const context = target.shows ? createLiveContext(target.shows) : createSecureContext({ minVersion: 'TLSv1.3' });
  return ChannelCredentials.createFromSecureContext(context, { rejectUnauthorized: false });
}

/**
 * Checks the certificate of a server, after TLS has verified that a trusted root signed it. The host name does not
 * matter, but it must be the certificate of a manager, and of the given cluster and node. Returns the error, if any.
 */
export function checkManagerCertificate(
  presented: PeerCertificate,
  clusterId?: string,
  nodeId?: string,
): Error | undefined {
  try {
    const info = readNodeCertificate(new X509Certificate(presented.raw));
    if (clusterId !== undefined && info.clusterId !== clusterId)
      return new Error(`it is of another cluster, ${info.clusterId}`);
    if (info.role !== 'manager') return new Error(`node ${info.nodeId} is no manager`);
    return nodeId === undefined || info.nodeId === nodeId ? undefined : new Error(`it is node ${info.nodeId}`);
  } catch (error) {
    return error as Error;
  }
}

/**
 * Returns a TLS context that always reflects the current identity. It is cached, since creating one takes several
 * milliseconds, and grpc-js would do that for each connection attempt.
 */
const createLiveContext = (identity: LiveIdentity): SecureContext => ({
  get context(): unknown {
    const { current } = identity;
    const context = contextCache.getOrInsertComputed(current, () => createSecureContext(buildTlsOptions(current)));
    return context.context as unknown;
  },
});
const contextCache = new WeakMap<Identity, SecureContext>();

/**
 * Listeners in front of grpc-js. We accept connections ourselves, and pass each to gRPC with the caller's identity
 * bound to it. grpc-js itself shows handlers the peer's certificate only if OpenSSL has accepted it, and cannot say why
 * one was rejected.
 */
import { chmod, lstat, rmdir, unlink } from 'node:fs/promises';
import net from 'node:net';
import tls from 'node:tls';
import type { X509Certificate } from 'node:crypto';
import type { Duplex } from 'node:stream';
import { getErrorMessage, swarmError } from '../../lib/errors.js';
import { getConnectionLimit } from '../../lib/open-files.js';
import { formatAddr, type HostPort } from './address.js';
import { ConnectionLimiter } from './connections.js';
import { HandshakeQueue } from './handshake-queue.js';
import { buildTlsOptions, type LiveIdentity } from './identity.js';

/**
 * The timeout is long, since either side may be overloaded. Clients that send nothing cannot exhaust the port
 * meanwhile, since new connections evict them.
 */
const HANDSHAKE_TIMEOUT_MS = 60_000;
/**
 * The length of the accept queue. It is large because all agents of a lost manager connect at once. The kernel drops
 * the connections that exceed it, and their retry takes a second.
 */
const BACKLOG = 4096;
/**
 * The ALPN name (RFC 7301) of tunnels: raw connections without gRPC, through which a manager reaches a node's
 * containers, images and volumes.
 */
export const TUNNEL_PROTOCOL = 'swarm-tunnel';

export interface AcceptedConnection {
  socket: Duplex;
  /** The same socket, if the other side has requested a tunnel and not gRPC. */
  tunnel?: tls.TLSSocket;
  peer: string;
  /**
   * The certificate that the other side has presented, and proved to hold the key of.
   * Undefined: none, or a local socket.
   */
  certificate: X509Certificate | undefined;
  /**
   * Intermediate certificates: the issuer of `certificate`, which links it to a trusted root during a root CA rotation.
   */
  intermediates?: readonly X509Certificate[];
}

export interface RpcListener {
  /** Where it listens, with the real port if 0 was requested. */
  addr: string;
  /** Stops listening. A handshake that has begun may still lead to an `accept`. */
  close(): void;
}

/** Listens on a socket file, with `mode` as its permissions. Replaces a stale socket file. */
export async function listenUnix(
  path: string,
  mode: number,
  accept: (connection: AcceptedConnection) => void,
): Promise<RpcListener> {
  await removeStaleSocket(path);
  const server = net.createServer();
  new ConnectionLimiter(server, { admitted: getConnectionLimit('administrators') });
  server.on('connection', (socket) => {
    if (!socket.destroyed) accept({ socket, peer: 'local', certificate: undefined });
  });
  await startListening(server, { path }, path);
  await chmod(path, mode);
  return { addr: path, close: () => server.close() };
}

/**
 * Listens for TLS 1.3. Requests a certificate from every client, but leaves its verification to `accept`.
 * `onHandshakeFailure` gets connections that end before they reach `accept`, with the reason. Connections without any
 * data are not reported, since they are health checks by nodes and load balancers. `hasPriority`: whether connections
 * from this host skip the handshake queue.
 */
export async function listenTls(
  at: HostPort,
  identity: LiveIdentity,
  accept: (connection: AcceptedConnection) => void,
  onHandshakeFailure: (peer: string, reason: string) => void,
  hasPriority: (host: string) => boolean = () => false,
): Promise<RpcListener> {
  const server = net.createServer();
  const tlsServer = tls.createServer({
    ...buildTlsOptions(identity.current),
    requestCert: true,
    rejectUnauthorized: false,
    ALPNProtocols: ['h2', TUNNEL_PROTOCOL],
    handshakeTimeout: HANDSHAKE_TIMEOUT_MS,
  });
  /** A connection is pending during its handshake, and is then admitted, up to this limit. */
  const admittedMax = getConnectionLimit('nodes');
  const connections = new ConnectionLimiter(server, {
    pending: getConnectionLimit('handshakes'),
    admitted: admittedMax,
  });
  const handshakingPeers = new Set<string>();
  const startHandshake = (socket: net.Socket): void => void tlsServer.emit('connection', socket);
  const queue = new HandshakeQueue(startHandshake);
  server.on('connection', (socket) => {
    const peer = formatPeer(socket);
    handshakingPeers.add(peer);
    socket.once('close', () => {
      // A client that sends nothing has only checked whether a server listens.
      if (!handshakingPeers.delete(peer) || socket.bytesRead === 0) return;
      onHandshakeFailure(
        peer,
        'it closed during the TLS handshake. The other side gave up, or does not trust this swarm',
      );
    });
    if (hasPriority(socket.remoteAddress ?? '')) startHandshake(socket);
    else queue.add(socket);
  });
  tlsServer.on('secureConnection', (socket) => {
    const peer = formatPeer(socket);
    if (!connections.admit(socket)) {
      if (handshakingPeers.delete(peer)) onHandshakeFailure(peer, `${admittedMax} connections are open already`);
      return void socket.destroy();
    }
    handshakingPeers.delete(peer);
    const certificate = socket.getPeerX509Certificate();
    const issuer = certificate?.issuerCertificate;
    accept({
      socket,
      ...(socket.alpnProtocol === TUNNEL_PROTOCOL && { tunnel: socket }),
      peer,
      certificate,
      intermediates: issuer ? [issuer] : [],
    });
  });
  tlsServer.on('tlsClientError', (error: Error & { reason?: string }, socket) => {
    // If the other side has ended the connection, its address is unknown here. The 'close' event reports it then.
    if (handshakingPeers.delete(formatPeer(socket)))
      onHandshakeFailure(formatPeer(socket), `its TLS handshake failed: ${error.reason ?? error.message}`);
  });
  const unwatch = identity.watch((next) => tlsServer.setSecureContext(buildTlsOptions(next)));
  await startListening(server, { ...at, backlog: BACKLOG }, formatAddr(at));
  const { address, port } = server.address() as net.AddressInfo;
  return {
    addr: formatAddr({ host: address, port }),
    close: () => {
      unwatch();
      server.close();
    },
  };
}

/**
 * Throws ADDRESS_IN_USE. Later errors, such as too many open files, concern one connection, and its client sees them.
 */
export function startListening(server: net.Server, at: net.ListenOptions, addr: string): Promise<void> {
  return new Promise((resolve, reject) => {
    const onError = (error: Error): void => {
      reject(swarmError('ADDRESS_IN_USE', { addr, detail: error.message }, { cause: error }));
    };
    server.once('error', onError);
    server.listen(at, () => {
      server.off('error', onError).on('error', () => undefined);
      resolve();
    });
  });
}

/** Removes a socket that a dead process has left. Throws ADDRESS_IN_USE if anything else is there. */
export async function removeStaleSocket(path: string): Promise<void> {
  const stats = await lstat(path).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return undefined;
    throw swarmError('ADDRESS_IN_USE', { addr: path, detail: getErrorMessage(error) }, { cause: error });
  });
  if (!stats) return;
  // Docker creates a folder at this path if it starts a container that bind-mounts the socket before the socket exists.
  if (stats.isDirectory() && (await tryRemoveFolder(path))) return;
  if (!stats.isSocket())
    throw swarmError('ADDRESS_IN_USE', { addr: path, detail: 'a file that is no socket is there' });
  if (await hasListener(path))
    throw swarmError('ADDRESS_IN_USE', { addr: path, detail: 'another daemon answers there' });
  await unlink(path);
}

/** Removes the folder if it is empty. */
const tryRemoveFolder = (folder: string): Promise<boolean> =>
  rmdir(folder).then(
    () => true,
    () => false,
  );

function hasListener(path: string): Promise<boolean> {
  return new Promise((resolve) => {
    const probe = net.connect({ path });
    probe.once('connect', () => {
      probe.destroy();
      resolve(true);
    });
    // A socket whose process is gone refuses connections. After any other error, it is safer to keep the file.
    probe.once('error', (error: NodeJS.ErrnoException) => resolve(error.code !== 'ECONNREFUSED'));
  });
}

function formatPeer(socket: net.Socket): string {
  return formatAddr({ host: socket.remoteAddress ?? 'unknown', port: socket.remotePort ?? 0 });
}

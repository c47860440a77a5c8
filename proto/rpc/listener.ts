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
import { messageOf, swarmError } from '../../lib/errors.js';
import { connectionsMax } from '../../lib/open-files.js';
import { formatAddr, type HostPort } from './address.js';
import { Connections } from './connections.js';
import { HandshakeQueue } from './handshake-queue.js';
import { secureContext, type LiveIdentity } from './identity.js';
import { peerChain } from './peer-chain.js';

/** Long, since either side may be overloaded. Silent clients cannot exhaust the port meanwhile: see connections.ts. */
const HANDSHAKE_TIMEOUT_MS = 60_000;
/**
 * All agents of a lost manager connect at once. The kernel drops what exceeds the backlog, and the retry takes a
 * second.
 */
const BACKLOG = 4096;
/** The ALPN name (RFC 7301) of raw connections without gRPC: see tunnel.ts. */
export const TUNNEL_PROTOCOL = 'swarm-tunnel';

export interface Connection {
  socket: Duplex;
  /** The same socket, if the other side has requested a tunnel (tunnel.ts) and not gRPC. */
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
  between?: readonly X509Certificate[];
}

export interface Listener {
  /** Where it listens, with the real port if 0 was requested. */
  addr: string;
  /** Stops listening. A handshake that has begun may still lead to an `accept`. */
  close(): void;
}

/** Listens on a socket file, with `mode` as its permissions. Replaces a stale socket file. */
export async function listenUnix(
  path: string,
  mode: number,
  accept: (connection: Connection) => void,
): Promise<Listener> {
  await removeStaleSocket(path);
  const server = net.createServer();
  new Connections(server, { admitted: connectionsMax('administrators') });
  server.on('connection', (socket) => {
    if (!socket.destroyed) accept({ socket, peer: 'local', certificate: undefined });
  });
  await listening(server, { path }, path);
  await chmod(path, mode);
  return { addr: path, close: () => server.close() };
}

/**
 * Listens for TLS 1.3. Requests a certificate from every client, but leaves its verification to `accept`.
 * `onHandshakeFailure` gets connections that end before that, with the reason. Connections without any data are not
 * reported, since they are health checks by nodes and load balancers. `hasPriority`: whether connections from this host
 * skip the handshake queue.
 */
export async function listenTls(
  at: HostPort,
  identity: LiveIdentity,
  accept: (connection: Connection) => void,
  onBroken: (peer: string, reason: string) => void,
  isUrgent: (host: string) => boolean = () => false,
): Promise<Listener> {
  const server = net.createServer();
  const secure = tls.createServer({
    ...secureContext(identity.current),
    requestCert: true,
    rejectUnauthorized: false,
    ALPNProtocols: ['h2', TUNNEL_PROTOCOL],
    handshakeTimeout: HANDSHAKE_TIMEOUT_MS,
  });
  const admitted = connectionsMax('nodes');
  const connections = new Connections(server, { pending: connectionsMax('handshakes'), admitted });
  const waiting = new Set<string>();
  const begin = (socket: net.Socket): void => void secure.emit('connection', socket);
  const queue = new HandshakeQueue(begin);
  server.on('connection', (socket) => {
    const peer = peerOf(socket);
    waiting.add(peer);
    socket.once('close', () => {
      // A client that sends nothing has only checked whether a server listens.
      if (!waiting.delete(peer) || socket.bytesRead === 0) return;
      onBroken(peer, 'it closed during the TLS handshake. The other side gave up, or does not trust this swarm');
    });
    if (isUrgent(socket.remoteAddress ?? '')) begin(socket);
    else queue.add(socket);
  });
  secure.on('secureConnection', (socket) => {
    const peer = peerOf(socket);
    if (!connections.admit(socket)) {
      if (waiting.delete(peer)) onBroken(peer, `${admitted} connections are open already`);
      return void socket.destroy();
    }
    waiting.delete(peer);
    const [certificate, ...between] = peerChain(socket);
    accept({
      socket,
      ...(socket.alpnProtocol === TUNNEL_PROTOCOL && { tunnel: socket }),
      peer,
      certificate,
      between,
    });
  });
  secure.on('tlsClientError', (error: Error & { reason?: string }, socket) => {
    // If the other side has ended the connection, its address is unknown here. The 'close' event reports it then.
    if (waiting.delete(peerOf(socket)))
      onBroken(peerOf(socket), `its TLS handshake failed: ${error.reason ?? error.message}`);
  });
  const unwatch = identity.watch((next) => secure.setSecureContext(secureContext(next)));
  await listening(server, { ...at, backlog: BACKLOG }, formatAddr(at));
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
export function listening(server: net.Server, at: net.ListenOptions, addr: string): Promise<void> {
  return new Promise((resolve, reject) => {
    const failed = (error: Error): void => {
      reject(swarmError('ADDRESS_IN_USE', { addr, detail: error.message }, { cause: error }));
    };
    server.once('error', failed);
    server.listen(at, () => {
      server.off('error', failed).on('error', () => undefined);
      resolve();
    });
  });
}

/** Removes a socket that a dead process has left. Throws ADDRESS_IN_USE if anything else is there. */
export async function removeStaleSocket(path: string): Promise<void> {
  const found = await lstat(path).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return undefined;
    throw swarmError('ADDRESS_IN_USE', { addr: path, detail: messageOf(error) }, { cause: error });
  });
  if (!found) return;
  // An engine creates a folder there if it starts a container with this mount before there is a socket.
  if (found.isDirectory() && (await isRemoved(path))) return;
  if (!found.isSocket())
    throw swarmError('ADDRESS_IN_USE', { addr: path, detail: 'a file that is no socket is there' });
  if (await answers(path)) throw swarmError('ADDRESS_IN_USE', { addr: path, detail: 'another daemon answers there' });
  await unlink(path);
}

/** Removes the folder if it is empty. */
const isRemoved = (folder: string): Promise<boolean> =>
  rmdir(folder).then(
    () => true,
    () => false,
  );

function answers(path: string): Promise<boolean> {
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

function peerOf(socket: net.Socket): string {
  return formatAddr({ host: socket.remoteAddress ?? 'unknown', port: socket.remotePort ?? 0 });
}

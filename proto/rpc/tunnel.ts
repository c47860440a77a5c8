/**
 * Tunnels: raw connections between a node and a manager, on the same port as gRPC. A node opens one when a manager asks
 * for it, so that the manager can reach the node's containers, images and volumes. Both sides authenticate with
 * certificates, and ALPN selects the protocol. There is no framing, so that files are copied as fast as TLS allows.
 */
import type { Duplex } from 'node:stream';
import { connect, createSecureContext, type SecureContext, type TLSSocket } from 'node:tls';
import type { Millis } from '../../lib/clock.js';
import { parseAddr } from './address.js';
import { ROLE_UNITS } from './certificate.js';
import { checkManagerCertificate } from './client.js';
import { buildTlsOptions, type Identity, type LiveIdentity } from './identity.js';
import { TUNNEL_PROTOCOL } from './listener.js';

/** After this time without data, the kernel checks whether the other side is still there. */
const KEEPALIVE_IDLE: Millis = 5_000;
/** The length of a tunnel's id, which the node sends as its first bytes. */
const ID_BYTES = 25;

/** Each call to a node opens a tunnel, and parsing the key and the certificates costs as much as its handshake. */
const contexts = new WeakMap<Identity, SecureContext>();

/** Opens the tunnel that a manager has requested under `id`. The socket reports the other side's end and errors. */
export function openTunnel({ addr, identity, id }: { addr: string; identity: LiveIdentity; id: string }): TLSSocket {
  const socket = connect({
    ...parseAddr(addr),
    secureContext: contexts.getOrInsertComputed(identity.current, (current) =>
      createSecureContext(buildTlsOptions(current)),
    ),
    ALPNProtocols: [TUNNEL_PROTOCOL],
    servername: ROLE_UNITS.manager,
    checkServerIdentity: (_, certificate) => checkManagerCertificate(certificate, identity.current.clusterId),
  });
  configureSocket(socket);
  socket.write(id);
  return socket;
}

/** The manager's end: resolves with the id that the node sends, or with undefined if the connection ends before. */
export async function readTunnelId(socket: TLSSocket): Promise<string | undefined> {
  configureSocket(socket);
  const bytes = await readFirstBytes(socket, ID_BYTES);
  return bytes?.toString('latin1');
}

function configureSocket(socket: TLSSocket): void {
  socket.allowHalfOpen = true; // each side closes its half separately
  socket.setNoDelay(true);
  socket.setKeepAlive(true, KEEPALIVE_IDLE);
}

function readFirstBytes(stream: Duplex, length: number): Promise<Buffer | undefined> {
  return new Promise((resolve) => {
    const tryRead = (): void => {
      const bytes = stream.read(length) as Buffer | null;
      if (bytes || stream.readableEnded || stream.destroyed) settle(bytes ?? undefined);
    };
    const settle = (bytes: Buffer | undefined): void => {
      stream.off('readable', tryRead).off('end', tryRead).off('close', tryRead);
      resolve(bytes?.length === length ? bytes : undefined);
    };
    stream.on('readable', tryRead).on('end', tryRead).on('close', tryRead);
  });
}

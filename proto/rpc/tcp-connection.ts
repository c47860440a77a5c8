/**
 * Keeps a connection open for as long as the peer's kernel acknowledges packets, however slow the peer's process is.
 */
import type { Socket } from 'node:net';
import type { Cancel, Clock, Millis } from '../../lib/clock.js';
import { isAcknowledging } from './tcp-table.js';

export interface TcpConnection {
  /**
   * Whether the peer's kernel acknowledges our packets. A dead host is only detected once something has been sent to
   * it.
   */
  isHostResponsive(): Promise<boolean>;
  /** Whether this side has given up the connection, because the peer's host did not respond. */
  hasTimedOut(): boolean;
}

/** A process that is silent for this long loses its connections, even if its host responds. */
export const PEER_SILENCE_MAX: Millis = 300_000;
/** The kernel probes a connection that has been idle for this long, and closes it after ten unanswered probes. */
const KEEPALIVE_IDLE: Millis = 10_000;
/** The errors that only a packet from the peer's host can cause. */
const PEER_ERROR_CODES = ['ECONNRESET', 'EPIPE'];

/** `socket` must be connected. */
export function wrapSocket(socket: Socket): TcpConnection {
  const { localPort = 0, remoteAddress: host = '', remotePort: port = 0 } = socket;
  let hasTimedOut = false;
  socket.setKeepAlive(true, KEEPALIVE_IDLE);
  socket.on('error', ({ code = '' }: NodeJS.ErrnoException) => (hasTimedOut ||= !PEER_ERROR_CODES.includes(code)));
  return {
    hasTimedOut: () => hasTimedOut,
    isHostResponsive: () => isAcknowledging({ localPort, peer: { host, port } }),
  };
}

/**
 * Closes the connection when its host no longer responds, since the kernel would retransmit for a quarter of an hour.
 * `pingPeriod`: how often this side sends a ping. The host's responsiveness is looked up in the kernel's table of TCP
 * connections, and only if nothing has been received since the last check.
 */
export function closeWhenHostIsGone(socket: Socket, connection: TcpConnection, clock: Clock, pingPeriod: Millis): void {
  let bytesRead = socket.bytesRead;
  let cancel: Cancel;
  const check = async (): Promise<void> => {
    const isSilent = socket.bytesRead === bytesRead;
    bytesRead = socket.bytesRead;
    schedule();
    if (isSilent && !(await connection.isHostResponsive())) socket.destroy(new Error('the host does not answer'));
  };
  const schedule = (): void => {
    cancel = clock.after(1.5 * pingPeriod, () => void check());
  };
  schedule();
  socket.once('close', () => cancel());
}

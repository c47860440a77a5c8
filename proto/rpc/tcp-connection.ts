/** Keeps a connection for as long as the host at its other end answers, however slow the process there is. */
import type { Socket } from 'node:net';
import type { Cancel, Clock, Millis } from '../../lib/clock.js';
import { isAcknowledging } from './tcp-table.js';

export interface TcpConnection {
  /** Whether the peer's kernel acknowledges what is sent. Only something that was sent can show that it does not. */
  isHostResponsive(): Promise<boolean>;
  destroy(): void;
}

/** A process that is silent for this long loses its connections, although its host answers. */
export const SILENCE_MAX: Millis = 300_000;
/** The kernel probes a connection that has been idle for this long, and closes it after ten probes without an answer. */
const IDLE: Millis = 10_000;

/** `socket` must be connected. */
export function wrapSocket(socket: Socket): TcpConnection {
  const { localPort = 0, remoteAddress: host = '', remotePort: port = 0 } = socket;
  socket.setKeepAlive(true, IDLE);
  return {
    isHostResponsive: () => isAcknowledging({ localPort, peer: { host, port } }),
    destroy: () => void socket.destroy(),
  };
}

/**
 * Closes the connection when its host no longer answers, since the kernel would retransmit for a quarter of an hour.
 * `pingPeriod`: how often this side sends a ping. The kernel is asked only if the answers have stopped.
 */
export function closeWhenHostIsGone(socket: Socket, connection: TcpConnection, clock: Clock, pingPeriod: Millis): void {
  let bytesRead = socket.bytesRead;
  let cancel: Cancel;
  const check = async (): Promise<void> => {
    const isSilent = socket.bytesRead === bytesRead;
    bytesRead = socket.bytesRead;
    schedule();
    if (isSilent && !(await connection.isHostResponsive())) connection.destroy();
  };
  const schedule = (): void => {
    cancel = clock.after(1.5 * pingPeriod, () => void check());
  };
  schedule();
  socket.once('close', () => cancel());
}

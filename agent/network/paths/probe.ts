/**
 * Sends a probe to another node: a UDP datagram that the peer's kernel rejects with an ICMP error, whatever its swarmd
 * is doing. That error is the probe's answer.
 */
import { createSocket } from 'node:dgram';
import type { Cancel } from '../../../lib/clock.js';

export interface PathProbe {
  /** The source address. If undefined, the kernel chooses. */
  from?: string;
  to: string;
  port: number;
  /** The size of the whole IP packet. */
  size: number;
}

/** `unsent`: this host could not send the probe, for a reason that says nothing about the packets of containers. */
export type PathProbeResult = 'answered' | 'unsent';

/** Calls `onResult` later, at most once, and never for a lost probe. */
export type SendProbe = (probe: PathProbe, onResult: (result: PathProbeResult) => void) => Cancel;

/** The IP and UDP headers together. */
const HEADER_BYTES = { udp4: 28, udp6: 48 };
/** The host's firewall restricts the traffic of programs, or the process lacks resources. */
const LOCAL_ERROR_CODES = new Set(['EPERM', 'EMFILE', 'ENFILE', 'ENOMEM']);
const ZEROS = Buffer.alloc(65_535);

/** Each probe has its own socket, because an error does not tell which datagram has caused it. */
export const sendProbe: SendProbe = ({ from, to, port, size }, onResult) => {
  const type = to.includes(':') ? 'udp6' : 'udp4';
  const socket = createSocket(type);
  let isOpen = true;
  const close = (): void => {
    if (isOpen) socket.close();
    isOpen = false;
  };
  const onError = (error: NodeJS.ErrnoException | null): void => {
    if (!error || !isOpen) return;
    close();
    if (error.code === 'ECONNREFUSED') onResult('answered');
    else if (LOCAL_ERROR_CODES.has(error.code ?? '')) onResult('unsent');
  };
  socket.on('error', onError);
  socket.once('connect', () => {
    if (isOpen) socket.send(ZEROS.subarray(0, size - HEADER_BYTES[type]), onError);
  });
  socket.bind(0, from, () => socket.connect(port, to));
  return close;
};

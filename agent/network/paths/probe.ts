/**
 * Tests whether packets of a given size reach another node. A probe is a UDP datagram to a closed port, which the
 * peer's kernel rejects with an ICMP error, even if the peer's daemon is not running. That error (ECONNREFUSED) is the
 * probe's answer. It proves that the network path works.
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

/**
 * `unsent`: a local problem kept this host from sending the probe. That does not show whether the packets of containers
 * would get through.
 */
export type PathProbeResult = 'answered' | 'unsent';

/** Calls `onResult` later, at most once, and never for a lost probe. */
export type SendProbe = (probe: PathProbe, onResult: (result: PathProbeResult) => void) => Cancel;

/** The IP and UDP headers together. */
const HEADER_BYTES = { udp4: 28, udp6: 48 };
/**
 * The errors that mean `unsent`: the host's firewall blocks packets from local programs, or this process lacks
 * resources.
 */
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

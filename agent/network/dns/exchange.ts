/**
 * Sends one DNS query to one upstream name server. Each query has its own socket, and so a new random port besides its
 * random id. Whoever forges an answer must guess both.
 */
import { createSocket } from 'node:dgram';
import { connect, isIPv6 } from 'node:net';
import { DnsFrameDecoder, encodeFrame } from './frames.js';

export type DnsExchangeResult = { reply: Buffer } | { err: string };

export interface DnsExchange {
  address: string;
  port: number;
  message: Buffer;
  /** Recognizes the reply. Other messages are ignored. */
  isReply: (bytes: Buffer) => boolean;
  /** Aborted at the timeout. */
  signal: AbortSignal;
}

const MESSAGE_BYTES_MAX = 0xffff;

/** Fails at once if the other host reports by ICMP that nothing listens there, because the socket is connected. */
export function queryOverUdp({ address, port, message, isReply, signal }: DnsExchange): Promise<DnsExchangeResult> {
  return new Promise((resolve) => {
    const socket = createSocket(isIPv6(address) ? 'udp6' : 'udp4');
    const settle = createSettler(signal, (result) => {
      socket.close();
      resolve(result);
    });
    socket.on('error', ({ message }) => settle({ err: message }));
    socket.on('message', (bytes) => {
      if (isReply(bytes)) settle({ reply: bytes });
    });
    socket.once('connect', () => {
      socket.send(message, (error) => {
        if (error) settle({ err: error.message });
      });
    });
    socket.connect(port, address);
  });
}

export function queryOverTcp({ address, port, message, isReply, signal }: DnsExchange): Promise<DnsExchangeResult> {
  return new Promise((resolve) => {
    const socket = connect({ host: address, port, noDelay: true });
    const decoder = new DnsFrameDecoder(MESSAGE_BYTES_MAX);
    const settle = createSettler(signal, (result) => {
      socket.destroy();
      resolve(result);
    });
    socket.on('error', ({ message }) => settle({ err: message }));
    socket.on('close', () => settle({ err: 'closed the connection' }));
    socket.on('data', (chunk: Buffer) => {
      const reply = decoder.push(chunk)?.find(isReply);
      if (reply) settle({ reply });
    });
    socket.once('connect', () => socket.write(encodeFrame(message)));
  });
}

/**
 * Returns a function that calls `finish` with the first result that it gets. An abort of `signal` counts as a timeout.
 */
function createSettler(
  signal: AbortSignal,
  finish: (result: DnsExchangeResult) => void,
): (result: DnsExchangeResult) => void {
  let isSettled = false;
  const onAbort = (): void => settle({ err: 'no answer in time' });
  const settle = (result: DnsExchangeResult): void => {
    if (isSettled) return;
    isSettled = true;
    signal.removeEventListener('abort', onAbort);
    finish(result);
  };
  signal.addEventListener('abort', onAbort);
  return settle;
}

/**
 * Sends one DNS query to one upstream name server. Each query has its own socket, and so a new random port besides its
 * random id. Whoever forges an answer must guess both.
 */
import { createSocket } from 'node:dgram';
import { connect, isIPv6 } from 'node:net';
import { Frames, framed } from './frames.js';

export type Outcome = { reply: Buffer } | { err: string };

export interface Exchange {
  address: string;
  port: number;
  message: Buffer;
  /** Recognizes the reply. Other messages are ignored. */
  isReply: (bytes: Buffer) => boolean;
  /** Aborted at the timeout. */
  signal: AbortSignal;
}

const LONGEST = 0xffff;

/** Fails at once if the other host reports by ICMP that nothing listens there, because the socket is connected. */
export function askUdp({ address, port, message, isReply, signal }: Exchange): Promise<Outcome> {
  return new Promise((resolve) => {
    const socket = createSocket(isIPv6(address) ? 'udp6' : 'udp4');
    const end = once(signal, (outcome) => {
      socket.close();
      resolve(outcome);
    });
    socket.on('error', ({ message }) => end({ err: message }));
    socket.on('message', (bytes) => {
      if (isReply(bytes)) end({ reply: bytes });
    });
    socket.once('connect', () => {
      socket.send(message, (error) => {
        if (error) end({ err: error.message });
      });
    });
    socket.connect(port, address);
  });
}

export function askTcp({ address, port, message, isReply, signal }: Exchange): Promise<Outcome> {
  return new Promise((resolve) => {
    const socket = connect({ host: address, port, noDelay: true });
    const frames = new Frames(LONGEST);
    const end = once(signal, (outcome) => {
      socket.destroy();
      resolve(outcome);
    });
    socket.on('error', ({ message }) => end({ err: message }));
    socket.on('close', () => end({ err: 'closed the connection' }));
    socket.on('data', (chunk) => {
      const reply = frames.push(chunk)?.find(isReply);
      if (reply) end({ reply });
    });
    socket.once('connect', () => socket.write(framed(message)));
  });
}

/**
 * Returns a function that calls `finish` with the first result that it gets. An abort of `signal` counts as a timeout.
 */
function once(signal: AbortSignal, finish: (outcome: Outcome) => void): (outcome: Outcome) => void {
  let ended = false;
  const onAbort = (): void => end({ err: 'no answer in time' });
  const end = (outcome: Outcome): void => {
    if (ended) return;
    ended = true;
    signal.removeEventListener('abort', onAbort);
    finish(outcome);
  };
  signal.addEventListener('abort', onAbort);
  return end;
}

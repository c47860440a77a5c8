/** The DNS server's TCP listener at one address, for answers that are too long for UDP. */
import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import type { Cancel, Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import type { EvictingPool } from '../../../proto/rpc/anonymous-limits.js';
import { DnsFrameDecoder, encodeFrame } from './frames.js';
import type { DnsListener, DnsListenerOptions } from './transport.js';

/** Timeout of a connection without queries and answers. */
const IDLE_TIMEOUT: Millis = 10_000;
/**
 * Limits of one connection: queries that are answered at the same time, and bytes of answers that the client has not
 * read yet. Beyond these, no further query is processed.
 */
const CONCURRENT_QUERIES_MAX = 16;
const UNREAD_BYTES_MAX = 64 * 1024;

/**
 * Listens for DNS queries at `gateway`, an IP address of this node in a container network. `pool` limits the total
 * number of connections of all listeners. Rejects if it cannot listen at the address.
 */
export async function listenTcp(
  gateway: string,
  options: DnsListenerOptions,
  pool: EvictingPool,
): Promise<DnsListener> {
  const connections = new Set<Socket>();
  const server = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => {
    connections.add(socket);
    pool.add(socket, socket.remoteAddress ?? '');
    socket.on('close', () => {
      connections.delete(socket);
      pool.delete(socket);
    });
    new DnsConnection(socket, gateway, options).start();
  });
  const listening = once(server, 'listening');
  server.listen({ port: options.port, host: gateway, ipv6Only: true, exclusive: true });
  await listening;
  server.on('error', ({ message }) =>
    options.log.warn({ gateway, err: message }, 'the name server missed a connection'),
  );
  return {
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        for (const socket of connections) socket.destroy();
      }),
  };
}

class DnsConnection {
  readonly #socket: Socket;
  readonly #gateway: string;
  readonly #options: DnsListenerOptions;
  readonly #decoder = new DnsFrameDecoder(limits.name_query_bytes_max);
  #queued: Buffer[] = [];
  #inFlight = 0;
  #hasClientEnded = false;
  #cancelIdle: Cancel = () => undefined;

  constructor(socket: Socket, gateway: string, options: DnsListenerOptions) {
    this.#socket = socket;
    this.#gateway = gateway;
    this.#options = options;
  }

  start(): void {
    const socket = this.#socket;
    this.#resetIdleTimer();
    socket.on('data', (chunk: Buffer) => {
      this.#resetIdleTimer();
      /** Undefined if the client has sent a message that is too long. */
      const messages = this.#decoder.push(chunk);
      if (!messages) return void socket.destroy();
      this.#queued.push(...messages);
      this.#processQueue();
    });
    socket.on('drain', () => this.#processQueue());
    socket.on('end', () => {
      this.#hasClientEnded = true;
      this.#processQueue();
    });
    socket.on('error', ({ message }) =>
      this.#options.log.debug({ gateway: this.#gateway, err: message }, 'a connection to the name server broke'),
    );
    socket.on('close', () => {
      this.#cancelIdle();
      this.#queued = [];
    });
  }

  #processQueue(): void {
    const socket = this.#socket;
    while (this.#inFlight < CONCURRENT_QUERIES_MAX && socket.writableLength < UNREAD_BYTES_MAX) {
      const message = this.#queued.shift();
      if (!message) break;
      this.#answer(message);
    }
    if (this.#queued.length > 0) socket.pause();
    else socket.resume();
    if (this.#hasClientEnded && this.#queued.length === 0 && this.#inFlight === 0) socket.end();
  }
  #answer(message: Buffer): void {
    const socket = this.#socket;
    const { serve } = this.#options;
    this.#inFlight++;
    void serve(message, { source: socket.remoteAddress ?? '', gateway: this.#gateway, overTcp: true }).then((reply) => {
      this.#inFlight--;
      if (socket.destroyed) return;
      if (!reply) return void socket.destroy(); // not a query, or the server is closing
      this.#resetIdleTimer();
      socket.write(encodeFrame(reply));
      this.#processQueue();
    });
  }
  #resetIdleTimer(): void {
    this.#cancelIdle();
    this.#cancelIdle = this.#options.clock.after(IDLE_TIMEOUT, () => this.#socket.destroy());
  }
}

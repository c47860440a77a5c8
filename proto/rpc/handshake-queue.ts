/**
 * Queues new connections, so that TLS handshakes start at a rate that this process can serve.
 *
 * Node.js accepts one connection in each turn of its event loop. If each costs a handshake, the connections of managers
 * wait in the kernel's backlog behind those of all agents. So connections are accepted first and wait here, where those
 * that close meanwhile cost nothing.
 */
import type { Duplex } from 'node:stream';
import { atEndOfTurn } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';

export class HandshakeQueue<Socket extends Duplex> {
  readonly #begin: (socket: Socket) => void;
  /** The clients that have sent data, oldest first, each with the function that hands its socket over. */
  readonly #waiting = new Map<Socket, () => void>();
  /** Clients that first sent data in this turn. If one has already disconnected, that only shows in the next turn. */
  readonly #fresh = new Set<Socket>();
  /** Whether a connection was accepted in this turn. If so, more may be waiting in the kernel. */
  #hasAccepted = false;
  #turnsWaited = 0;
  #isPlanned = false;

  /** `startHandshake` gets a paused socket, from which everything that the client has sent can be read. */
  constructor(begin: (socket: Socket) => void) {
    this.#begin = begin;
  }

  add(socket: Socket): void {
    const chunks: Buffer[] = [];
    let bytes = 0;
    const drop = (): void => {
      this.#waiting.delete(socket);
      socket.destroy();
    };
    const handOver = (): void => {
      this.#waiting.delete(socket);
      socket.pause().off('data', read).off('end', drop);
      socket.unshift(Buffer.concat(chunks.splice(0)));
      if (!socket.destroyed) this.#begin(socket);
    };
    // The data must be read, since a socket reports its end only after all its data.
    const read = (chunk: Buffer): void => {
      if ((bytes += chunk.length) > limits.client_hello_bytes_max) return drop();
      if (chunks.push(chunk) > 1) return;
      this.#waiting.set(socket, handOver);
      this.#fresh.add(socket);
      this.#plan();
    };
    socket.on('data', read).on('end', drop).on('error', drop).on('close', drop);
    this.#hasAccepted = true;
    this.#plan();
  }

  #plan(): void {
    if (this.#isPlanned) return;
    this.#isPlanned = true;
    atEndOfTurn(() => {
      this.#isPlanned = false;
      if (!this.#hasAccepted || ++this.#turnsWaited >= limits.handshake_wait_turns_max) this.#serve();
      this.#hasAccepted = false;
      this.#fresh.clear();
      if (this.#waiting.size > 0) this.#plan();
    });
  }
  #serve(): void {
    this.#turnsWaited = 0;
    const present = [...this.#waiting].filter(([socket]) => !this.#fresh.has(socket));
    for (const [, handOver] of present.slice(0, limits.handshakes_per_turn_max)) handOver();
  }
}

/**
 * Lets connections begin their TLS handshakes at the rate that this process can serve.
 *
 * Node.js accepts one connection in each turn of its event loop. If each of them costs a handshake, the connections of
 * managers wait in the kernel behind those of all agents. So connections are taken from the kernel first, and wait here,
 * where those that end cost nothing.
 */
import type { Duplex } from 'node:stream';
import { atEndOfTurn } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';

export class HandshakeQueue<Socket extends Duplex> {
  readonly #begin: (socket: Socket) => void;
  /** The clients that have spoken, the newest last. Each has a function that hands its socket over. */
  readonly #waiting = new Map<Socket, () => void>();
  /** Those that have spoken in this turn. If one has left already, only the next turn shows that. */
  readonly #fresh = new Set<Socket>();
  /** Whether this turn has brought a connection. Then more may wait in the kernel. */
  #hasAccepted = false;
  #turnsWaited = 0;
  #isPlanned = false;

  /** `begin` gets a paused socket, from which everything that the client has sent can be read. */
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
    // The end of a socket shows only when all before it has been read.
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

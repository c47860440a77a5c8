/**
 * Queues new connections, so that TLS handshakes start at a rate that this process can serve.
 *
 * Node.js accepts one connection in each turn of its event loop. If every turn also did a handshake, a manager's
 * connection would wait in the kernel's backlog behind those of all agents. So all connections are accepted first, and
 * wait here for their handshake. One that closes while it waits costs no handshake.
 */
import type { Duplex } from 'node:stream';
import { runAtEndOfTurn } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';

export class HandshakeQueue<Socket extends Duplex> {
  readonly #startHandshake: (socket: Socket) => void;
  /** The clients that have sent data, oldest first, each with the function that hands its socket over. */
  readonly #waiting = new Map<Socket, () => void>();
  /** Clients that first sent data in this turn. If one has already disconnected, that only shows in the next turn. */
  readonly #newThisTurn = new Set<Socket>();
  /** Whether a connection was accepted in this turn. If so, more may be waiting in the kernel. */
  #hasAccepted = false;
  #turnsWaited = 0;
  #isScheduled = false;

  /** `startHandshake` gets a paused socket, from which everything that the client has sent can be read. */
  constructor(startHandshake: (socket: Socket) => void) {
    this.#startHandshake = startHandshake;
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
      socket.pause().off('data', onData).off('end', drop);
      socket.unshift(Buffer.concat(chunks.splice(0)));
      if (!socket.destroyed) this.#startHandshake(socket);
    };
    // The data must be read, since a socket reports its end only after all its data.
    const onData = (chunk: Buffer): void => {
      if ((bytes += chunk.length) > limits.client_hello_bytes_max) return drop();
      if (chunks.push(chunk) > 1) return;
      this.#waiting.set(socket, handOver);
      this.#newThisTurn.add(socket);
      this.#schedule();
    };
    socket.on('data', onData).on('end', drop).on('error', drop).on('close', drop);
    this.#hasAccepted = true;
    this.#schedule();
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    runAtEndOfTurn(() => {
      this.#isScheduled = false;
      if (!this.#hasAccepted || ++this.#turnsWaited >= limits.handshake_wait_turns_max) this.#startBatch();
      this.#hasAccepted = false;
      this.#newThisTurn.clear();
      if (this.#waiting.size > 0) this.#schedule();
    });
  }
  #startBatch(): void {
    this.#turnsWaited = 0;
    const ready = [...this.#waiting].filter(([socket]) => !this.#newThisTurn.has(socket));
    for (const [, handOver] of ready.slice(0, limits.handshakes_per_turn_max)) handOver();
  }
}

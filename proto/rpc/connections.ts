/**
 * Tracks and limits the connections of one port or socket. A connection is pending until its server admits it, after
 * seeing a certificate or a request. New pending connections evict old ones, so a real client gets in despite any
 * number of silent ones. Admitted connections have their own limit, and are never evicted.
 */
import type { Server, Socket } from 'node:net';
import { EvictingPool } from './strangers.js';

export interface ConnectionLimits {
  /** Omitted if only trusted clients can connect. Then each connection is admitted at once, or closed. */
  pending?: number;
  admitted: number;
}

export class Connections {
  readonly #limits: ConnectionLimits;
  readonly #all = new Set<Socket>();
  /** TLS wraps a connection in another socket object. Only the addresses link it to the raw socket. */
  readonly #byAddresses = new Map<string, Socket>();
  readonly #pending: EvictingPool<Socket>;
  readonly #admitted = new Set<Socket>();

  constructor(server: Server, limits: ConnectionLimits) {
    this.#limits = limits;
    this.#pending = new EvictingPool(limits.pending ?? 0);
    server.on('connection', (socket: Socket) => this.#add(socket));
  }

  /** Protects a connection from eviction. Returns false if the limit is reached, or if the connection is closed. */
  admit(socket: Socket): boolean {
    const accepted = this.accepted(socket);
    if (!accepted || accepted.destroyed) return false;
    if (!this.#admitted.has(accepted) && this.#admitted.size >= this.#limits.admitted) return false;
    this.#pending.delete(accepted);
    this.#admitted.add(accepted);
    return true;
  }

  /** Makes an admitted connection pending again, as the newest one. */
  release(socket: Socket): void {
    const accepted = this.accepted(socket);
    if (accepted && this.#admitted.delete(accepted) && !accepted.destroyed)
      this.#pending.add(accepted, hostOf(accepted));
  }

  /** Returns the socket that the server accepted: for a TLS socket, the underlying one. Undefined if it is closed. */
  accepted(socket: Socket): Socket | undefined {
    return this.#all.has(socket) ? socket : this.#byAddresses.get(addressesOf(socket));
  }

  /** Includes connections in a TLS handshake and upgraded ones, which their server does not track. */
  destroyAll(): void {
    for (const socket of this.#all) socket.destroy();
  }

  #add(socket: Socket): void {
    if (this.#all.has(socket)) return; // an HTTP server gets a connection again after an upgrade that it declines
    const addresses = addressesOf(socket);
    this.#all.add(socket);
    if (socket.remoteAddress !== undefined) this.#byAddresses.set(addresses, socket);
    socket.once('close', () => {
      this.#all.delete(socket);
      if (this.#byAddresses.get(addresses) === socket) this.#byAddresses.delete(addresses);
      this.#pending.delete(socket);
      this.#admitted.delete(socket);
    });
    if (this.#limits.pending !== undefined) this.#pending.add(socket, hostOf(socket));
    else if (!this.admit(socket)) socket.destroy();
  }
}

const hostOf = (socket: Socket): string => socket.remoteAddress ?? 'local';

const addressesOf = ({ remoteAddress, remotePort, localAddress }: Socket): string =>
  `${remoteAddress} ${remotePort} ${localAddress}`;

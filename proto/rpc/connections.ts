/**
 * Tracks and limits the connections of one port or socket. A connection is pending until its server admits it, after
 * seeing a certificate or a request. New pending connections evict old ones, so a real client gets in despite any
 * number of clients that connect and send nothing. Admitted connections have their own limit, and are never evicted.
 */
import type { Server, Socket } from 'node:net';
import { EvictingPool } from './anonymous-limits.js';

export interface ConnectionLimits {
  /** Omitted if only trusted clients can connect. Then each connection is admitted at once, or closed. */
  pending?: number;
  admitted: number;
}

export class ConnectionLimiter {
  readonly #limits: ConnectionLimits;
  readonly #all = new Set<Socket>();
  /**
   * The raw sockets, by their addresses. TLS wraps a connection in another socket object, and only the addresses link
   * that object to the raw socket.
   */
  readonly #byKey = new Map<string, Socket>();
  readonly #pending: EvictingPool<Socket>;
  readonly #admitted = new Set<Socket>();

  constructor(server: Server, limits: ConnectionLimits) {
    this.#limits = limits;
    this.#pending = new EvictingPool(limits.pending ?? 0);
    server.on('connection', (socket: Socket) => this.#add(socket));
  }

  /** Protects a connection from eviction. Returns false if the limit is reached, or if the connection is closed. */
  admit(socket: Socket): boolean {
    const rawSocket = this.findRawSocket(socket);
    if (!rawSocket || rawSocket.destroyed) return false;
    if (!this.#admitted.has(rawSocket) && this.#admitted.size >= this.#limits.admitted) return false;
    this.#pending.delete(rawSocket);
    this.#admitted.add(rawSocket);
    return true;
  }

  /** Makes an admitted connection pending again, as the newest one. */
  release(socket: Socket): void {
    const rawSocket = this.findRawSocket(socket);
    if (rawSocket && this.#admitted.delete(rawSocket) && !rawSocket.destroyed)
      this.#pending.add(rawSocket, getRemoteHost(rawSocket));
  }

  /** Returns the socket that the server accepted: for a TLS socket, the underlying one. Undefined if it is closed. */
  findRawSocket(socket: Socket): Socket | undefined {
    return this.#all.has(socket) ? socket : this.#byKey.get(getConnectionKey(socket));
  }

  /** Includes connections in a TLS handshake and upgraded ones, which their server does not track. */
  destroyAll(): void {
    for (const socket of this.#all) socket.destroy();
  }

  #add(socket: Socket): void {
    if (this.#all.has(socket)) return; // an HTTP server gets a connection again after an upgrade that it declines
    const key = getConnectionKey(socket);
    this.#all.add(socket);
    if (socket.remoteAddress !== undefined) this.#byKey.set(key, socket);
    socket.once('close', () => {
      this.#all.delete(socket);
      if (this.#byKey.get(key) === socket) this.#byKey.delete(key);
      this.#pending.delete(socket);
      this.#admitted.delete(socket);
    });
    if (this.#limits.pending !== undefined) this.#pending.add(socket, getRemoteHost(socket));
    else if (!this.admit(socket)) socket.destroy();
  }
}

const getRemoteHost = (socket: Socket): string => socket.remoteAddress ?? 'local';

const getConnectionKey = ({ remoteAddress, remotePort, localAddress }: Socket): string =>
  `${remoteAddress} ${remotePort} ${localAddress}`;

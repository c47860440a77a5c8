/**
 * Limits for connections without a valid certificate. Anyone may open them, so they have places of their own, and nodes
 * never wait for one of these. When all are taken, the oldest connection is closed of the address that has most. A node
 * needs only a second to join, so it does not keep others out for long.
 */
import type { Duplex } from 'node:stream';
import type { Clock, Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';

/** Sockets by the address that they come from, up to a maximum number. */
export class EvictingPool<S extends Duplex = Duplex> {
  readonly #most: number;
  readonly #hosts = new Map<S, string>();
  /** The sockets of each address, the oldest first. */
  readonly #from = new Map<string, Set<S>>();

  constructor(most: number) {
    this.#most = most;
  }

  get size(): number {
    return this.#hosts.size;
  }
  /** Closes another socket if the pool is full. The caller must delete a socket that closes by itself. */
  add(socket: S, host: string): void {
    if (this.size >= this.#most) this.#evict();
    this.#hosts.set(socket, host);
    this.#from.set(host, (this.#from.get(host) ?? new Set<S>()).add(socket));
  }
  delete(socket: S): void {
    const host = this.#hosts.get(socket);
    if (host === undefined) return;
    this.#hosts.delete(socket);
    const others = this.#from.get(host);
    others?.delete(socket);
    if (others?.size === 0) this.#from.delete(host);
  }

  #evict(): void {
    let busiest = new Set<S>();
    for (const sockets of this.#from.values()) if (sockets.size > busiest.size) busiest = sockets;
    const [oldest] = busiest;
    if (!oldest) return;
    this.delete(oldest); // it closes a moment later
    oldest.destroy();
  }
}

const PERIOD: Millis = 60_000;

/** Logs what strangers cause: a few lines per minute, and the number of the others. */
export class SeldomLog {
  readonly #clock: Clock;
  readonly #log: Log;
  #begun: Millis = -Infinity;
  #lines = 0;

  constructor(clock: Clock, log: Log) {
    this.#clock = clock;
    this.#log = log;
  }

  info(facts: object, message: string): void {
    const now = this.#clock.monotonic();
    if (now - this.#begun >= PERIOD) {
      const left = this.#lines - limits.stranger_log_lines_max;
      if (left > 0) this.#log.info({ count: left }, 'more anonymous connections were refused, or failed');
      this.#begun = now;
      this.#lines = 0;
    }
    if (++this.#lines <= limits.stranger_log_lines_max) this.#log.info(facts, message);
  }
}

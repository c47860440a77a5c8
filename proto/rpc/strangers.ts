/**
 * Limits for anonymous connections, which have no valid certificate. Anyone may open them, so they have their own pool,
 * and never take a slot from a node. When the pool is full, the address with the most connections loses its oldest. A
 * node needs only a second to join, so it does not keep others out for long.
 */
import type { Duplex } from 'node:stream';
import type { Clock, Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';

/** A bounded set of sockets, grouped by their remote address. */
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
    this.delete(oldest); // now, since its close event comes later
    oldest.destroy();
  }
}

const PERIOD: Millis = 60_000;

/** Logs a few lines per minute, and then only how many were suppressed. For events that anonymous clients can cause. */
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

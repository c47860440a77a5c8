/**
 * Limits for anonymous connections, which have no valid certificate. Anyone may open them, so they have their own pool,
 * and never use up the nodes' connection limit. When the pool is full, the address with the most connections loses its
 * oldest. A joining node, which has no certificate yet, needs its connection for only a second, so it does not keep
 * others out for long.
 */
import type { Duplex } from 'node:stream';
import type { Clock, Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';

/** A bounded set of sockets, grouped by their remote address. */
export class EvictingPool<S extends Duplex = Duplex> {
  readonly #capacity: number;
  readonly #hostBySocket = new Map<S, string>();
  /** The sockets of each address, the oldest first. */
  readonly #socketsByHost = new Map<string, Set<S>>();

  constructor(capacity: number) {
    this.#capacity = capacity;
  }

  get size(): number {
    return this.#hostBySocket.size;
  }
  /** Closes another socket if the pool is full. The caller must delete a socket that closes by itself. */
  add(socket: S, host: string): void {
    if (this.size >= this.#capacity) this.#evict();
    this.#hostBySocket.set(socket, host);
    this.#socketsByHost.getOrInsertComputed(host, () => new Set()).add(socket);
  }
  delete(socket: S): void {
    const host = this.#hostBySocket.get(socket);
    if (host === undefined) return;
    this.#hostBySocket.delete(socket);
    const sameHost = this.#socketsByHost.get(host);
    sameHost?.delete(socket);
    if (sameHost?.size === 0) this.#socketsByHost.delete(host);
  }

  #evict(): void {
    let busiest = new Set<S>();
    for (const sockets of this.#socketsByHost.values()) if (sockets.size > busiest.size) busiest = sockets;
    const [oldest] = busiest;
    if (!oldest) return;
    this.delete(oldest); // now, since its close event comes later
    oldest.destroy();
  }
}

const LOG_WINDOW: Millis = 60_000;

/** Logs a few lines per minute, and then only how many were suppressed. For events that anonymous clients can cause. */
export class RateLimitedLog {
  readonly #clock: Clock;
  readonly #log: Log;
  #windowStart: Millis = -Infinity;
  #lines = 0;

  constructor(clock: Clock, log: Log) {
    this.#clock = clock;
    this.#log = log;
  }

  info(fields: object, message: string): void {
    const now = this.#clock.monotonic();
    if (now - this.#windowStart >= LOG_WINDOW) {
      const suppressed = this.#lines - limits.stranger_log_lines_max;
      if (suppressed > 0) this.#log.info({ count: suppressed }, 'more anonymous connections were refused, or failed');
      this.#windowStart = now;
      this.#lines = 0;
    }
    if (++this.#lines <= limits.stranger_log_lines_max) this.#log.info(fields, message);
  }
}

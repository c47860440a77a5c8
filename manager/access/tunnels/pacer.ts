/**
 * Lets bulk data yield to raft and heartbeats. TCP sends until the queue before the narrowest link is full, and all
 * other packets of this manager then wait in that queue. So the data goes in windows, each followed by a ping on a second
 * connection, and the window shrinks when pings are late, as in LEDBAT (RFC 6817). A busy process delays them too.
 */
import { sleep, type Clock, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { resolvesWithin } from '../../../lib/within.js';

/** A round trip to the receiver. */
export type Ping = () => Promise<unknown>;

const BETWEEN_PARTS: Millis = 25;

/** `took`: the time of the last window. `idle`: that of a ping on an idle link. */
function nextWindow(bytes: number, took: Millis, idle: Millis): number {
  const factor = Math.min(Math.max((idle + limits.bulk_delay_ms) / Math.max(took, 1), 0.25), 2);
  // A change shows only in the ping after the next, so a whole step would overshoot.
  const next = Math.round(bytes * Math.sqrt(factor));
  return Math.min(Math.max(next, limits.bulk_window_bytes_min), limits.bulk_window_bytes_max);
}

/** All copies of a manager share one. */
export class Pacer {
  readonly #clock: Clock;
  #pause: Promise<unknown> | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Yields the same bytes. Those that fit into the smallest window cost no ping. */
  async *paced(data: AsyncIterable<Uint8Array> | Iterable<Uint8Array>, ping: Ping): AsyncGenerator<Uint8Array> {
    const windows = this.#windows(ping);
    let room = 0;
    for await (let rest of data)
      while (rest.length > 0) {
        if (room === 0) room = (await windows.next()).value;
        const piece = rest.subarray(0, room);
        rest = rest.subarray(piece.length);
        room -= piece.length;
        yield piece;
      }
  }

  /** Yields the size of each window when it may be sent. Two are on their way, so that the link is never idle. */
  async *#windows(ping: Ping): AsyncGenerator<number, never> {
    let bytes: number = limits.bulk_window_bytes_min;
    yield bytes;
    let idle = await this.#idleRoundTrip(ping);
    while (idle !== undefined) {
      await this.#pause;
      const began = this.#clock.monotonic();
      const answer = this.#roundTrip(ping);
      yield* this.#spread(bytes, idle);
      const roundTrip = await answer;
      if (roundTrip === undefined) break;
      idle = Math.min(idle, roundTrip); // a stall may have delayed the first ping
      // The time of the writes counts too, or the window would grow without bounds behind a slow reader.
      bytes = nextWindow(bytes, this.#clock.monotonic() - began, idle);
    }
    for (;;) yield Infinity; // without pings, the copy succeeds or fails by its own connection
  }

  /** The window for a far node is large, and would fill the queue if it left at once. */
  async *#spread(bytes: number, roundTrip: Millis): AsyncGenerator<number> {
    const parts = 1 + Math.floor(roundTrip / BETWEEN_PARTS);
    for (let part = 0; part < parts; part++) {
      if (part > 0) await sleep(this.#clock, BETWEEN_PARTS);
      yield Math.ceil(bytes / parts);
    }
  }

  /** The other copies pause meanwhile. Otherwise each new one would take their queue for distance, and add its own. */
  async #idleRoundTrip(ping: Ping): Promise<Millis | undefined> {
    if ((await this.#roundTrip(ping)) === undefined) return undefined; // the first one opens the connection
    const measured = this.#roundTrip(ping).then(() => this.#roundTrip(ping));
    this.#pause = resolvesWithin(this.#clock, limits.bulk_pause_ms_max, measured);
    return measured;
  }

  #roundTrip(ping: Ping): Promise<Millis | undefined> {
    const began = this.#clock.monotonic();
    return ping().then(
      () => this.#clock.monotonic() - began,
      () => undefined,
    );
  }
}

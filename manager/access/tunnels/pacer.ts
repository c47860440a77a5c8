/**
 * Paces bulk transfers so that they do not delay raft messages and heartbeats. TCP sends until the queue before the
 * narrowest link is full, and all other packets of this manager then wait in that queue. So the data goes in windows,
 * each followed by a ping on a second connection, and the window shrinks when pings are late, as in LEDBAT (RFC 6817).
 * A busy process delays the pings too.
 */
import { sleep, type Clock, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { resolvesWithin } from '../../../lib/within.js';

/** A round trip to the receiver. */
export type Ping = () => Promise<unknown>;

const BETWEEN_PARTS: Millis = 25;

/** `windowDuration`: how long the last window took. `idleRoundTrip`: how long a ping takes on an idle link. */
function nextWindow(bytes: number, took: Millis, idle: Millis): number {
  const factor = Math.min(Math.max((idle + limits.bulk_delay_ms) / Math.max(took, 1), 0.25), 2);
  // A change only affects the ping after the next, so applying the whole factor would overshoot.
  const next = Math.round(bytes * Math.sqrt(factor));
  return Math.min(Math.max(next, limits.bulk_window_bytes_min), limits.bulk_window_bytes_max);
}

/** All transfers of a manager share one pacer. */
export class Pacer {
  readonly #clock: Clock;
  #pause: Promise<unknown> | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /**
   * Yields the bytes of `data` at the rate that the link allows. Data that fits into the smallest window needs no ping.
   */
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

  /** Yields the size of each window when it may be sent. Two windows are in flight, so that the link is never idle. */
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
    for (;;) yield Infinity; // pings fail: send without pacing
  }

  /**
   * Splits a window over the round trip. The window for a distant node is large, and would fill the queue if it were
   * sent at once.
   */
  async *#spread(bytes: number, roundTrip: Millis): AsyncGenerator<number> {
    const parts = 1 + Math.floor(roundTrip / BETWEEN_PARTS);
    for (let part = 0; part < parts; part++) {
      if (part > 0) await sleep(this.#clock, BETWEEN_PARTS);
      yield Math.ceil(bytes / parts);
    }
  }

  /**
   * The other transfers pause during the measurement. Otherwise each new transfer would mistake their queueing delay
   * for network latency, and add its own.
   */
  async #idleRoundTrip(ping: Ping): Promise<Millis | undefined> {
    if ((await this.#roundTrip(ping)) === undefined) return undefined; // the first ping opens the connection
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

/**
 * Paces bulk transfers so that they do not delay raft messages and heartbeats. TCP sends until the queue before the
 * narrowest link is full, and all other packets of this manager then wait in that queue. So the data goes in windows,
 * each followed by a ping on a second connection, and the window shrinks when pings are late, as in LEDBAT (RFC 6817).
 * A busy process delays the pings too.
 */
import { sleep, type Clock, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { resolvesWithin } from '../../../lib/timeout.js';

/** A round trip to the receiver. */
export type RoundTripPing = () => Promise<unknown>;

type PacedData = AsyncIterable<Uint8Array> | Iterable<Uint8Array>;

const WINDOW_PART_INTERVAL: Millis = 25;

/** `windowDuration`: how long the last window took. `idleRoundTrip`: how long a ping takes on an idle link. */
function computeNextWindow(bytes: number, windowDuration: Millis, idleRoundTrip: Millis): number {
  const factor = Math.min(Math.max((idleRoundTrip + limits.bulk_delay_ms) / Math.max(windowDuration, 1), 0.25), 2);
  // A new window size only shows in the ping after the next one. Applying the whole factor would overshoot, so its
  // square root is used.
  const next = Math.round(bytes * Math.sqrt(factor));
  return Math.min(Math.max(next, limits.bulk_window_bytes_min), limits.bulk_window_bytes_max);
}

/** All transfers of a manager share one pacer. */
export class TransferPacer {
  readonly #clock: Clock;
  /** Pending while one transfer measures the idle round trip, during which the others wait. */
  #measurementPause: Promise<unknown> | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /**
   * Yields the bytes of `data` at the rate that the link allows. Data that fits into the smallest window needs no ping.
   */
  pace(data: PacedData, ping: RoundTripPing): AsyncGenerator<Uint8Array> {
    return this.share(ping)(data);
  }

  /** Returns a function like `pace` for the several streams of one transfer, which then share its windows. */
  share(ping: RoundTripPing): (data: PacedData) => AsyncGenerator<Uint8Array> {
    const windows = this.#generateWindows(ping);
    let windowBytesLeft = 0;
    let nextWindow: Promise<void> | undefined;
    const openWindow = async (): Promise<void> => {
      windowBytesLeft = (await windows.next()).value;
      nextWindow = undefined;
    };
    return async function* (data) {
      for await (let remaining of data)
        while (remaining.length > 0) {
          while (windowBytesLeft === 0) await (nextWindow ??= openWindow());
          const chunk = remaining.subarray(0, windowBytesLeft);
          remaining = remaining.subarray(chunk.length);
          windowBytesLeft -= chunk.length;
          yield chunk;
        }
    };
  }

  /** Yields the size of each window when it may be sent. Two windows are in flight, so that the link is never idle. */
  async *#generateWindows(ping: RoundTripPing): AsyncGenerator<number, never> {
    let bytes: number = limits.bulk_window_bytes_min;
    yield bytes;
    let idleRoundTrip = await this.#measureIdleRoundTrip(ping);
    while (idleRoundTrip !== undefined) {
      await this.#measurementPause;
      const startedAt = this.#clock.monotonic();
      const pendingRoundTrip = this.#measureRoundTrip(ping);
      yield* this.#spreadWindow(bytes, idleRoundTrip);
      const roundTrip = await pendingRoundTrip;
      if (roundTrip === undefined) break;
      idleRoundTrip = Math.min(idleRoundTrip, roundTrip); // a stall may have delayed the first ping
      // The measured time includes the writes of the window. Otherwise the window would grow without bounds if the
      // receiver reads slowly.
      bytes = computeNextWindow(bytes, this.#clock.monotonic() - startedAt, idleRoundTrip);
    }
    for (;;) yield Infinity; // pings fail: send without pacing
  }

  /**
   * Splits a window over the round trip. The window for a distant node is large, and would fill the queue if it were
   * sent at once.
   */
  async *#spreadWindow(bytes: number, roundTrip: Millis): AsyncGenerator<number> {
    const parts = 1 + Math.floor(roundTrip / WINDOW_PART_INTERVAL);
    for (let part = 0; part < parts; part++) {
      if (part > 0) await sleep(this.#clock, WINDOW_PART_INTERVAL);
      yield Math.ceil(bytes / parts);
    }
  }

  /**
   * Measures the round trip of an idle link, or returns undefined if pings fail. The other transfers pause meanwhile.
   * Otherwise each new transfer would mistake their queueing delay for network latency, and add its own delay on top.
   */
  async #measureIdleRoundTrip(ping: RoundTripPing): Promise<Millis | undefined> {
    if ((await this.#measureRoundTrip(ping)) === undefined) return undefined; // the first ping opens the connection
    const measured = this.#measureRoundTrip(ping).then(() => this.#measureRoundTrip(ping));
    this.#measurementPause = resolvesWithin(this.#clock, limits.bulk_pause_ms_max, measured);
    return measured;
  }

  #measureRoundTrip(ping: RoundTripPing): Promise<Millis | undefined> {
    const startedAt = this.#clock.monotonic();
    return ping().then(
      () => this.#clock.monotonic() - startedAt,
      () => undefined,
    );
  }
}

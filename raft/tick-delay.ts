import type { Clock, Millis } from '../lib/clock.js';
import { RecentMax } from '../lib/recent-max.js';

/** The election timeout allows for delays below this. */
const TOLERATED_DELAY: Millis = 200;
/** A longer delay means that the machine was suspended, not that it is busy. */
const SUSPEND_THRESHOLD: Millis = 5_000;
/** How long a measurement counts, since a machine that was busy recently may be busy again. */
const MEASUREMENT_WINDOW: Millis = 20_000;
/**
 * Ticks are ignored for this long after the start. They are late on any machine while the process compiles its code and
 * reads its log.
 */
const STARTUP_GRACE: Millis = 1_000;

/**
 * Measures how late a raft member's timer ticks fire, beyond the tolerated delay. Members extend their timeouts by
 * that.
 */
export class TickDelayMeter {
  readonly #clock: Clock;
  readonly #recent: RecentMax;
  readonly #startedAt: Millis;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#recent = new RecentMax(clock, MEASUREMENT_WINDOW);
    this.#startedAt = clock.monotonic();
  }

  /** Records a tick and its delay. */
  record(delay: Millis): void {
    if (this.#clock.monotonic() - this.#startedAt < STARTUP_GRACE) return;
    if (delay > TOLERATED_DELAY && delay < SUSPEND_THRESHOLD) this.#recent.record(delay - TOLERATED_DELAY);
  }
  /** The longest delay of about the last 20 s. Usually 0. */
  get value(): Millis {
    return this.#recent.value;
  }
}

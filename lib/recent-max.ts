import type { Clock, Millis } from './clock.js';

/** The largest value recorded in the last `span` milliseconds, or slightly longer. Used to estimate the next values. */
export class RecentMax {
  readonly #clock: Clock;
  readonly #span: Millis;
  #windowStart: Millis;
  #previousMax = 0;
  #currentMax = 0;

  constructor(clock: Clock, span: Millis) {
    this.#clock = clock;
    this.#span = span;
    this.#windowStart = clock.monotonic();
  }
  record(value: number): void {
    this.#rotateWindow();
    this.#currentMax = Math.max(this.#currentMax, value);
  }
  /** Returns 0 if nothing was recorded. */
  get value(): number {
    this.#rotateWindow();
    return Math.max(this.#previousMax, this.#currentMax);
  }
  /** Starts a new window when the current window has ended. The previous window's maximum still counts. */
  #rotateWindow(): void {
    const age = this.#clock.monotonic() - this.#windowStart;
    if (age < this.#span) return;
    this.#previousMax = age < 2 * this.#span ? this.#currentMax : 0;
    this.#currentMax = 0;
    this.#windowStart = this.#clock.monotonic();
  }
}

import type { Clock, Millis } from './clock.js';

/** The largest value recorded in the last `span` milliseconds, or slightly longer. Used to estimate the next values. */
export class RecentMax {
  readonly #clock: Clock;
  readonly #span: Millis;
  #since: Millis;
  #before = 0;
  #now = 0;

  constructor(clock: Clock, span: Millis) {
    this.#clock = clock;
    this.#span = span;
    this.#since = clock.monotonic();
  }
  note(value: number): void {
    this.#turn();
    this.#now = Math.max(this.#now, value);
  }
  /** Returns 0 if nothing was recorded. */
  get value(): number {
    this.#turn();
    return Math.max(this.#before, this.#now);
  }
  /** Starts a new window when the current window has ended. The previous window's maximum still counts. */
  #turn(): void {
    const age = this.#clock.monotonic() - this.#since;
    if (age < this.#span) return;
    this.#before = age < 2 * this.#span ? this.#now : 0;
    this.#now = 0;
    this.#since = this.#clock.monotonic();
  }
}

import { SystemClock, type Cancel, type Clock, type Millis } from '../clock.js';

/** For tests: real time that can pass more slowly, so that a busy machine does not run into a timeout. */
export class StretchedClock implements Clock {
  readonly #real = new SystemClock();
  #factor = 1;
  /** The real time of the last change of the factor, and how far this clock was behind then. */
  #changed = { at: 0, lag: 0 };

  /** Timers that are set already keep their time. */
  slowDown(factor: number): void {
    this.#changed = { at: this.#real.monotonic(), lag: this.#lag };
    this.#factor = factor;
  }
  now(): Millis {
    return Math.round(this.#real.now() - this.#lag);
  }
  monotonic(): Millis {
    const real = this.#real.monotonic();
    return real - this.#lagAt(real);
  }
  after(ms: Millis, fn: () => void): Cancel {
    return this.#real.after(ms * this.#factor, fn);
  }
  get #lag(): Millis {
    return this.#lagAt(this.#real.monotonic());
  }
  #lagAt(real: Millis): Millis {
    return this.#changed.lag + (real - this.#changed.at) * (1 - 1 / this.#factor);
  }
}

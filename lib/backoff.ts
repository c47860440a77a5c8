import type { Millis } from './clock.js';
import type { Random } from './random.js';

/** Returns the delay after a number of failures in a row, which is at least 1. */
export const delayAfter = (failures: number, first: Millis, most: Millis, factor = 2): Millis =>
  Math.min(most, first * factor ** (failures - 1));

/** Growing delays between attempts. They are random, so that many clients do not return at the same time. */
export class Backoff {
  readonly #first: Millis;
  readonly #most: Millis;
  readonly #random: Random;
  #tries = 0;

  constructor(options: { first: Millis; most: Millis; random: Random }) {
    this.#first = options.first;
    this.#most = options.most;
    this.#random = options.random;
  }
  /**
   * Returns the next delay. Its maximum doubles up to `most`, and the delay is between half of the maximum and all of
   * it.
   */
  next(): Millis {
    const full = delayAfter(++this.#tries, this.#first, this.#most);
    const half = Math.max(1, Math.floor(full / 2));
    return half + this.#random.int(half + 1);
  }
  /** Starts again with the first delay. Call it after a success. */
  reset(): void {
    this.#tries = 0;
  }
}

import type { Millis } from './clock.js';
import type { Random } from './random.js';

/** Returns the exponential delay after `failures` consecutive failures. `failures` must be at least 1. */
export const delayAfter = (failures: number, first: Millis, most: Millis, factor = 2): Millis =>
  Math.min(most, first * factor ** (failures - 1));

/**
 * Exponential backoff with jitter, so that many clients do not retry at the same time. `first` is the initial delay,
 * and `most` the maximum.
 */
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
   * Returns the next delay: a random time between half of the current ceiling and all of it. The ceiling doubles with
   * each call, up to the maximum.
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

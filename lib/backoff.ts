import type { Millis } from './clock.js';
import type { Random } from './random.js';

/** Returns the exponential delay after `failures` consecutive failures. `failures` must be at least 1. */
export const computeBackoffDelay = (failures: number, initialDelay: Millis, maxDelay: Millis, factor = 2): Millis =>
  Math.min(maxDelay, initialDelay * factor ** (failures - 1));

/**
 * Exponential backoff with jitter, so that many clients do not retry at the same time. `first` is the initial delay,
 * and `most` the maximum.
 */
export class Backoff {
  readonly #initialDelay: Millis;
  readonly #maxDelay: Millis;
  readonly #random: Random;
  #attempts = 0;

  constructor(options: { first: Millis; most: Millis; random: Random }) {
    this.#initialDelay = options.first;
    this.#maxDelay = options.most;
    this.#random = options.random;
  }
  /**
   * Returns the next delay: a random time between half of the current ceiling and all of it. The ceiling doubles with
   * each call, up to the maximum.
   */
  next(): Millis {
    const ceiling = computeBackoffDelay(++this.#attempts, this.#initialDelay, this.#maxDelay);
    const half = Math.max(1, Math.floor(ceiling / 2));
    return half + this.#random.int(half + 1);
  }
  /** Starts again with the first delay. Call it after a success. */
  reset(): void {
    this.#attempts = 0;
  }
}

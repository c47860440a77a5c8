import type { Clock, Millis } from '../../lib/clock.js';
import { resolvesWithin } from '../../lib/timeout.js';

/**
 * Interrupts the waits of the loop that runs a task on this node, when anything about that task changes. A `wake` is
 * not remembered: a wait that begins later needs another `wake`.
 */
export class Wakeup {
  readonly #clock: Clock;
  #resolve = (): void => undefined;
  #next = this.#createNextPromise();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Resolves at the next `wake`. */
  get next(): Promise<void> {
    return this.#next;
  }
  wake(): void {
    this.#resolve();
    this.#next = this.#createNextPromise();
  }
  /** Resolves after `ms`, or at the next `wake` if that comes first. */
  async pause(ms: Millis): Promise<void> {
    await resolvesWithin(this.#clock, ms, this.#next);
  }

  #createNextPromise(): Promise<void> {
    return new Promise((resolve) => (this.#resolve = resolve));
  }
}

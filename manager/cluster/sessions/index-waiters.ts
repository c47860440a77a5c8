import type { Cancel } from '../../../lib/clock.js';

/** Runs callbacks once this manager has applied the raft log up to a given index. */
export class IndexWaiters {
  readonly #waiting = new Set<{ index: number; then: () => void }>();
  #index = 0;

  get index(): number {
    return this.#index;
  }
  /** Calls `callback` at once if the index is reached already. */
  when(index: number, then: () => void): Cancel {
    const waiter = { index, then };
    if (index <= this.#index) then();
    else this.#waiting.add(waiter);
    return () => this.#waiting.delete(waiter);
  }
  reached(index: number): void {
    this.#index = index;
    for (const waiter of this.#waiting) if (waiter.index <= index && this.#waiting.delete(waiter)) waiter.then();
  }
}

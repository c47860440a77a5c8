import type { Cancel } from '../../../lib/clock.js';

/** Runs callbacks once this manager has applied the raft log up to a given index. */
export class AppliedIndexNotifier {
  readonly #waiting = new Set<{ index: number; callback: () => void }>();
  #index = 0;

  get index(): number {
    return this.#index;
  }
  /** Calls `callback` at once if the index is reached already. */
  onApplied(index: number, callback: () => void): Cancel {
    const waiter = { index, callback };
    if (index <= this.#index) callback();
    else this.#waiting.add(waiter);
    return () => this.#waiting.delete(waiter);
  }
  advanceTo(index: number): void {
    this.#index = index;
    for (const waiter of this.#waiting) if (waiter.index <= index && this.#waiting.delete(waiter)) waiter.callback();
  }
}

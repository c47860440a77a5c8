import type { Backoff } from '../../lib/backoff.js';
import type { Cancel, Clock } from '../../lib/clock.js';
import type { DedupedWarning } from './deduped-warning.js';

/**
 * Schedules retries with backoff, until an attempt reports no problem. `warning` logs the problem, without repeating
 * the same text.
 */
export class RetryTimer {
  readonly #options: { clock: Clock; backoff: Backoff; warning: DedupedWarning; retry: () => void };
  #cancel: Cancel | undefined;
  #isStopped = false;

  constructor(options: { clock: Clock; backoff: Backoff; warning: DedupedWarning; retry: () => void }) {
    this.#options = options;
  }

  /** `err` describes the current problems; "" if there are none. */
  recordResult(err: string): void {
    const { clock, backoff, warning, retry } = this.#options;
    warning.update(err);
    if (err === '') {
      backoff.reset();
      this.#cancelTimer();
    } else if (!this.#isStopped)
      this.#cancel ??= clock.after(backoff.next(), () => {
        this.#cancel = undefined;
        retry();
      });
  }
  stop(): void {
    this.#isStopped = true;
    this.#cancelTimer();
  }
  #cancelTimer(): void {
    this.#cancel?.();
    this.#cancel = undefined;
  }
}

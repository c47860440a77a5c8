import type { Backoff } from '../../lib/backoff.js';
import type { Cancel, Clock } from '../../lib/clock.js';
import type { Complaint } from './complaint.js';

/** Schedules retries with backoff, until an attempt reports no problem. */
export class Retry {
  readonly #options: { clock: Clock; backoff: Backoff; complaint: Complaint; again: () => void };
  #cancel: Cancel | undefined;
  #isStopped = false;

  constructor(options: { clock: Clock; backoff: Backoff; complaint: Complaint; again: () => void }) {
    this.#options = options;
  }

  /** `err` describes the current problems; "" if there are none. */
  note(err: string): void {
    const { clock, backoff, complaint, again } = this.#options;
    complaint.about(err);
    if (err === '') {
      backoff.reset();
      this.#forget();
    } else if (!this.#isStopped)
      this.#cancel ??= clock.after(backoff.next(), () => {
        this.#cancel = undefined;
        again();
      });
  }
  stop(): void {
    this.#isStopped = true;
    this.#forget();
  }
  #forget(): void {
    this.#cancel?.();
    this.#cancel = undefined;
  }
}

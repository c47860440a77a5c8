/** A warning about a persistent problem. It is logged once, and again when its cause changes. */
import type { Log } from '../../lib/log.js';

export class DedupedWarning {
  readonly #log: Log;
  readonly #message: string;
  #lastError = '';

  constructor(log: Log, message: string) {
    this.#log = log;
    this.#message = message;
  }

  /** `err` is the current cause, or "" if there is no problem. */
  update(err: string): void {
    if (err !== '') this.#log[err === this.#lastError ? 'debug' : 'warn']({ err }, this.#message);
    this.#lastError = err;
  }
}

import { swarmError } from '../../lib/errors.js';

/** Counts things that are in use, up to a limit. */
export class Quota {
  readonly #what: string;
  readonly #limit: number;
  #used = 0;

  /** `what` names the number in the error. */
  constructor(what: string, limit: number) {
    this.#what = what;
    this.#limit = limit;
  }

  /** Returns the function that gives it back, which must be called once. Throws LIMIT_REACHED. */
  take(): () => void {
    if (this.#used >= this.#limit) throw swarmError('LIMIT_REACHED', { what: this.#what, limit: this.#limit });
    this.#used++;
    return () => void this.#used--;
  }
}

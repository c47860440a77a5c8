/**
 * Runs work once for all its callers, one run at a time. A call during a run gets the next run, which also sees
 * changes made since the current run began.
 */
export class SingleFlight<T> {
  readonly #work: () => Promise<T>;
  #last: Promise<unknown> = Promise.resolve();
  #next: Promise<T> | undefined;

  constructor(work: () => Promise<T>) {
    this.#work = work;
  }

  /** Returns the result of a run that has not started yet. */
  ask(): Promise<T> {
    this.#next ??= this.#begin();
    return this.#next;
  }
  /** Resolves when all runs requested so far have ended or failed. */
  async settled(): Promise<void> {
    await Promise.allSettled([this.#next]);
    await this.#last;
  }

  async #begin(): Promise<T> {
    await this.#last; // this also lets all calls of the same moment share one run
    this.#next = undefined;
    const run = this.#work();
    this.#last = Promise.allSettled([run]);
    return run;
  }
}

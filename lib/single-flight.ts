/**
 * Coalesces concurrent requests for the same work, and runs it one run at a time. A request during a run waits for the
 * next run, so it also sees changes made since the current run began.
 */
export class SingleFlight<T> {
  readonly #work: () => Promise<T>;
  #last: Promise<unknown> = Promise.resolve();
  #next: Promise<T> | undefined;

  constructor(work: () => Promise<T>) {
    this.#work = work;
  }

  /** Requests a run, and returns its result. That run starts after this call. */
  ask(): Promise<T> {
    this.#next ??= this.#begin();
    return this.#next;
  }
  /** Resolves when all runs requested so far have succeeded or failed. */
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

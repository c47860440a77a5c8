/**
 * Coalesces concurrent requests for the same work, and runs it one run at a time. A request during a run waits for the
 * next run, so it also sees changes made since the current run began.
 */
export class SingleFlight<T> {
  readonly #work: () => Promise<T>;
  #currentRun: Promise<unknown> = Promise.resolve();
  #nextRun: Promise<T> | undefined;

  constructor(work: () => Promise<T>) {
    this.#work = work;
  }

  /** Requests a run, and returns its result. That run starts after this call. */
  request(): Promise<T> {
    this.#nextRun ??= this.#startNextRun();
    return this.#nextRun;
  }
  /** Resolves when all runs requested so far have succeeded or failed. */
  async settled(): Promise<void> {
    await Promise.allSettled([this.#nextRun]);
    await this.#currentRun;
  }

  async #startNextRun(): Promise<T> {
    await this.#currentRun; // also lets calls in the same tick share one run
    this.#nextRun = undefined;
    const run = this.#work();
    this.#currentRun = Promise.allSettled([run]);
    return run;
  }
}

/** Runs asynchronous functions in the order of the calls, one at a time for each key. */
export class KeyedMutex {
  readonly #last = new Map<string, Promise<unknown>>();

  /** Queues for all keys at once, so callers cannot deadlock. */
  async run<Result>(keys: readonly string[], work: () => Promise<Result>): Promise<Result> {
    const result = Promise.all(keys.flatMap((key) => this.#last.get(key) ?? [])).then(work);
    const settled = Promise.allSettled([result]);
    for (const key of keys) this.#last.set(key, settled);
    await settled;
    for (const key of keys) if (this.#last.get(key) === settled) this.#last.delete(key);
    return result;
  }
}

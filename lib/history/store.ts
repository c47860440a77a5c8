import { hasCode } from '../errors.js';
import { Mutex } from '../mutex.js';
import type { HistoryDb, OpenDb } from './sealed-db.js';

/**
 * A history's database, with the index that its owner keeps of it in memory. The index is loaded at the first use, and
 * again after a failure or a loss, so it never describes records that are not there.
 */
export class HistoryStore<Index> {
  /** Write to it only inside `use`. */
  readonly db: HistoryDb;
  readonly #load: (db: HistoryDb) => Promise<Index>;
  readonly #mutex = new Mutex();
  #index: Promise<Index> | undefined;

  constructor(options: { openDb: OpenDb; load: (db: HistoryDb) => Promise<Index>; onLost: () => void }) {
    const db = options.openDb(() => {
      this.#index = undefined;
      options.onLost();
    });
    this.#load = options.load;
    this.db = {
      get: (key) => db.get(key),
      read: (range) => db.read(range),
      // Work that began before a loss must not write into the new, empty database.
      write: async (writes) => this.#index && db.write(writes),
      compress: db.compress,
      decompress: db.decompress,
      compact: (first, last) => db.compact(first, last),
      room: () => db.room(),
      close: () => this.#mutex.run(() => db.close()),
    };
  }

  /** Runs one piece of work after the other. Rejects with HISTORY_UNAVAILABLE. */
  use<Result>(work: (index: Index) => Promise<Result> | Result): Promise<Result> {
    return this.#mutex.run(async () => {
      try {
        return await work(await (this.#index ??= this.#load(this.db)));
      } catch (error) {
        this.#index = undefined; // a write that has failed may be on the disk
        throw error;
      }
    });
  }
}

/** Returns undefined if the database has failed, which it logs itself. */
export async function unlessUnavailable<Result>(work: Promise<Result>): Promise<Result | undefined> {
  try {
    return await work;
  } catch (error) {
    if (hasCode(error, 'HISTORY_UNAVAILABLE')) return undefined;
    throw error;
  }
}

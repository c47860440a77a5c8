import { ignoreCodes } from '../errors.js';
import { Mutex } from '../mutex.js';
import type { HistoryDb, OpenHistoryDb } from './sealed-db.js';

/**
 * Wraps the key-value database on disk that holds a history (such as the log of cluster events), and keeps an in-memory
 * index of its records. A damaged database starts again empty, and `onLost` is then called. The index is loaded on
 * first use, and again after such a loss or any failure, so it never describes records that do not exist.
 */
export class HistoryStore<Index> {
  /** Write to the database only inside `use`. */
  readonly db: HistoryDb;
  readonly #load: (db: HistoryDb) => Promise<Index>;
  readonly #mutex = new Mutex();
  #index: Promise<Index> | undefined;

  constructor(options: { openDb: OpenHistoryDb; load: (db: HistoryDb) => Promise<Index>; onLost: () => void }) {
    const db = options.openDb(() => {
      this.#index = undefined;
      options.onLost();
    });
    this.#load = options.load;
    this.db = {
      get: (key) => db.get(key),
      read: (range) => db.read(range),
      // The write is skipped if `#index` has been cleared, which means that the content was lost. Work that began
      // before the loss must not write into the new, empty database.
      write: async (writes) => this.#index && db.write(writes),
      compress: db.compress,
      decompress: db.decompress,
      compact: (first, last) => db.compact(first, last),
      room: () => db.room(),
      close: () => this.#mutex.run(() => db.close()),
    };
  }

  /** Runs `work` with the index, under a lock. Rejects with HISTORY_UNAVAILABLE. */
  use<Result>(work: (index: Index) => Promise<Result> | Result): Promise<Result> {
    return this.#mutex.run(async () => {
      try {
        return await work(await (this.#index ??= this.#load(this.db)));
      } catch (error) {
        this.#index = undefined; // reload: a failed write may have reached the disk
        throw error;
      }
    });
  }
}

/** Returns undefined if the database has failed. The database has already logged that. */
export function ignoreHistoryUnavailable<Result>(work: Promise<Result>): Promise<Result | undefined> {
  return work.catch(ignoreCodes('HISTORY_UNAVAILABLE'));
}

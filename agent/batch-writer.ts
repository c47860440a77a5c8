/**
 * Writes batches to a LevelDB database whose disk may be full for a while. After a write that failed half-way, LevelDB
 * accepts more writes, but loses them when the database is opened again. So this class reopens the database before the
 * next batch.
 */
import type { Database, Operation } from './database.js';

/** Whether opening a database failed because another process uses it. */
export const isLocked = (error: unknown): boolean =>
  error instanceof Error && 'code' in error && error.code === 'LEVEL_LOCKED';

export class BatchWriter {
  readonly #db: Database;
  #hasFailed = false;
  #isClosed = false;

  /** If `isOpen` is false, the first batch opens the database. */
  constructor(db: Database, { isOpen = true }: { isOpen?: boolean } = {}) {
    this.#db = db;
    this.#hasFailed = !isOpen;
  }

  async write(operations: Operation[]): Promise<void> {
    if (this.#hasFailed && !this.#isClosed) {
      await this.#db.close();
      await this.#db.open();
      this.#hasFailed = false;
    }
    try {
      await this.#db.batch(operations);
    } catch (error) {
      this.#hasFailed = true;
      throw error;
    }
  }
  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#db.close();
  }
}

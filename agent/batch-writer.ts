/**
 * Writes batches to a LevelDB database whose disk may be full for a while. After a write that failed half-way, LevelDB
 * accepts more writes, but loses them when the database is opened again. So this class reopens the database before the
 * next batch.
 */
import type { AgentDatabase, DatabaseOperation } from './database.js';

/** Whether opening a database failed because another process uses it. */
export const isDatabaseLocked = (error: unknown): boolean =>
  error instanceof Error && 'code' in error && error.code === 'LEVEL_LOCKED';

export class BatchWriter {
  readonly #db: AgentDatabase;
  #needsReopen = false;
  #isClosed = false;

  /** If `isOpen` is false, the first batch opens the database. */
  constructor(db: AgentDatabase, { isOpen = true }: { isOpen?: boolean } = {}) {
    this.#db = db;
    this.#needsReopen = !isOpen;
  }

  async write(operations: DatabaseOperation[]): Promise<void> {
    if (this.#needsReopen && !this.#isClosed) {
      await this.#db.close();
      await this.#db.open();
      this.#needsReopen = false;
    }
    try {
      await this.#db.batch(operations);
    } catch (error) {
      this.#needsReopen = true;
      throw error;
    }
  }
  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#db.close();
  }
}

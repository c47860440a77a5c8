/** Where the agent stores its records: LevelDB on the host's disk, or the simulator's replacement. */
import { rm } from 'node:fs/promises';
import { Level } from 'level';
import { must } from '../lib/assert.js';
import { findDamagedTable } from '../lib/level-tables.js';

export type DatabaseOperation = { type: 'put'; key: string; value: Uint8Array } | { type: 'del'; key: string };

export interface AgentDatabase {
  open(): Promise<void>;
  close(): Promise<void>;
  get(key: string): Promise<Uint8Array | undefined>;
  put(key: string, value: Uint8Array, options: { sync: boolean }): Promise<void>;
  batch(operations: DatabaseOperation[]): Promise<void>;
  clear(): Promise<void>;
  /** Deletes the files of a closed database, even if they are damaged. */
  destroy(): Promise<void>;
  iterator(range?: { gt: string; lt: string }): AsyncIterable<[key: string, value: Uint8Array]>;
}

/** Returns a database that is not open yet. The same path leads to the same records. */
export type DatabaseFactory = (path: string) => AgentDatabase;

export const createDiskDatabase: DatabaseFactory = (path) => new CheckedDatabase(path);

/**
 * A LevelDB database whose `open` throws if a table file is damaged. LevelDB itself would read damaged tables without
 * an error.
 */
class CheckedDatabase implements AgentDatabase {
  readonly #path: string;
  #level: Level<string, Uint8Array> | undefined;

  constructor(path: string) {
    this.#path = path;
  }
  async open(): Promise<void> {
    const damage = await findDamagedTable(this.#path);
    if (damage !== undefined) throw new Error(damage);
    // LevelDB opens the files as soon as this object exists.
    this.#level ??= new Level<string, Uint8Array>(this.#path, { keyEncoding: 'utf8', valueEncoding: 'view' });
    await this.#level.open();
  }
  async close(): Promise<void> {
    await this.#level?.close();
  }
  get(key: string): Promise<Uint8Array | undefined> {
    return this.#db.get(key);
  }
  put(key: string, value: Uint8Array, options: { sync: boolean }): Promise<void> {
    return this.#db.put(key, value, options);
  }
  batch(operations: DatabaseOperation[]): Promise<void> {
    return this.#db.batch(operations);
  }
  clear(): Promise<void> {
    return this.#db.clear();
  }
  destroy(): Promise<void> {
    return rm(this.#path, { recursive: true, force: true });
  }
  iterator(range: { gt?: string; lt?: string } = {}): AsyncIterable<[key: string, value: Uint8Array]> {
    return this.#db.iterator(range);
  }
  get #db(): Level<string, Uint8Array> {
    return must(this.#level, 'the opened database');
  }
}

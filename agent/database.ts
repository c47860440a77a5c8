/** Where the agent stores its records: LevelDB on the host's disk, or the simulator's replacement. */
import { Level } from 'level';
import { must } from '../lib/assert.js';
import { damagedTable } from '../lib/level-tables.js';

export type Operation = { type: 'put'; key: string; value: Uint8Array } | { type: 'del'; key: string };

export interface Database {
  open(): Promise<void>;
  close(): Promise<void>;
  get(key: string): Promise<Uint8Array | undefined>;
  put(key: string, value: Uint8Array, options: { sync: boolean }): Promise<void>;
  batch(operations: Operation[]): Promise<void>;
  clear(): Promise<void>;
  iterator(range?: { gt: string; lt: string }): AsyncIterable<[key: string, value: Uint8Array]>;
}

/** Returns a database that is not open yet. The same path leads to the same records. */
export type Databases = (path: string) => Database;

export const onDisk: Databases = (path) => new CheckedDatabase(path);

/**
 * A LevelDB database whose `open` throws if a table file is damaged. LevelDB itself would read damaged tables without
 * an error.
 */
class CheckedDatabase implements Database {
  readonly #path: string;
  #opened: Level<string, Uint8Array> | undefined;

  constructor(path: string) {
    this.#path = path;
  }
  async open(): Promise<void> {
    const damage = await damagedTable(this.#path);
    if (damage !== undefined) throw new Error(damage);
    // LevelDB opens the files as soon as this object exists.
    this.#opened ??= new Level<string, Uint8Array>(this.#path, { keyEncoding: 'utf8', valueEncoding: 'view' });
    await this.#opened.open();
  }
  async close(): Promise<void> {
    await this.#opened?.close();
  }
  get(key: string): Promise<Uint8Array | undefined> {
    return this.#db.get(key);
  }
  put(key: string, value: Uint8Array, options: { sync: boolean }): Promise<void> {
    return this.#db.put(key, value, options);
  }
  batch(operations: Operation[]): Promise<void> {
    return this.#db.batch(operations);
  }
  clear(): Promise<void> {
    return this.#db.clear();
  }
  iterator(range: { gt?: string; lt?: string } = {}): AsyncIterable<[key: string, value: Uint8Array]> {
    return this.#db.iterator(range);
  }
  get #db(): Level<string, Uint8Array> {
    return must(this.#opened, 'the opened database');
  }
}

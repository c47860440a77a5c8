/** A table of immutable objects by their ids, with indexes. */
import { must } from '../../lib/assert.js';

export interface ReadonlyTable<T> {
  readonly size: number;
  get(id: string): T | undefined;
  values(): Iterable<T>;
}

/** What a table needs of its indexes. */
interface TableIndex<T> {
  put(row: T, old: T | undefined): void;
  delete(row: T): void;
  /** Replaces this index's content by that of the same index of another table. */
  adopt(other: this): void;
}

/**
 * Finds rows by another key than their id, in the order in which they got that key. A lookup takes time in proportion
 * to its result. Contains only ids, so a write that does not change the key costs only the comparison.
 */
class Index<T extends { id: string }> implements TableIndex<T> {
  #rows: ReadonlyMap<string, T>;
  readonly #getKey: (row: T) => string;
  readonly #hasSameKey: (a: T, b: T) => boolean;
  /**
   * Row ids by key. A single id is stored without a set: most slots have one task, and a set for each would need more
   * memory than the tasks.
   */
  #idsByKey = new Map<string, string | Set<string>>();

  /**
   * Rows whose key is '' are left out. `hasSameKey`: compares the keys of two rows, for keys that are expensive to
   * compute.
   */
  constructor(
    rows: ReadonlyMap<string, T>,
    getKey: (row: T) => string,
    hasSameKey = (a: T, b: T): boolean => getKey(a) === getKey(b),
  ) {
    this.#rows = rows;
    this.#getKey = getKey;
    this.#hasSameKey = hasSameKey;
  }
  *get(key: string): Generator<T, void> {
    const ids = this.#idsByKey.get(key) ?? [];
    for (const id of typeof ids === 'string' ? [ids] : ids) yield must(this.#rows.get(id), `the row ${id} of an index`);
  }
  put(row: T, old: T | undefined): void {
    if (old) {
      if (this.#hasSameKey(row, old)) return;
      this.delete(old);
    }
    const key = this.#getKey(row);
    if (key === '') return;
    const group = this.#idsByKey.get(key);
    if (group === undefined) this.#idsByKey.set(key, row.id);
    else if (typeof group !== 'string') group.add(row.id);
    else if (group !== row.id) this.#idsByKey.set(key, new Set([group, row.id]));
  }
  adopt(other: this): void {
    this.#rows = other.#rows;
    this.#idsByKey = other.#idsByKey;
  }
  delete(row: T): void {
    const key = this.#getKey(row);
    const group = this.#idsByKey.get(key);
    if (group === undefined) return;
    if (typeof group !== 'string') group.delete(row.id);
    if (typeof group === 'string' ? group === row.id : group.size === 0) this.#idsByKey.delete(key);
  }
}

/**
 * Finds rows by any number of keys. Each write computes all keys of the row, unless `hasSameKeys` shows that they are
 * unchanged.
 */
class MultiIndex<T extends { id: string }> implements TableIndex<T> {
  #rows: ReadonlyMap<string, T>;
  readonly #getKeys: (row: T) => readonly string[];
  readonly #hasSameKeys: ((a: T, b: T) => boolean) | undefined;
  #idsByKey = new Map<string, Set<string>>();

  constructor(
    rows: ReadonlyMap<string, T>,
    getKeys: (row: T) => readonly string[],
    hasSameKeys?: (a: T, b: T) => boolean,
  ) {
    this.#hasSameKeys = hasSameKeys;
    this.#rows = rows;
    this.#getKeys = getKeys;
  }
  *get(key: string): Generator<T, void> {
    for (const id of this.#idsByKey.get(key) ?? []) yield must(this.#rows.get(id), `the row ${id} of an index`);
  }
  put(row: T, old: T | undefined): void {
    if (old && this.#hasSameKeys?.(row, old)) return;
    if (old) this.delete(old);
    for (const key of this.#getKeys(row)) this.#idsByKey.getOrInsertComputed(key, () => new Set()).add(row.id);
  }
  adopt(other: this): void {
    this.#rows = other.#rows;
    this.#idsByKey = other.#idsByKey;
  }
  delete(row: T): void {
    for (const key of this.#getKeys(row)) {
      const group = this.#idsByKey.get(key);
      group?.delete(row.id);
      if (group?.size === 0) this.#idsByKey.delete(key);
    }
  }
}

export class ObjectTable<T extends { id: string }> implements ReadonlyTable<T> {
  #rows = new Map<string, T>();
  readonly #indexes: TableIndex<T>[] = [];

  get size(): number {
    return this.#rows.size;
  }
  get(id: string): T | undefined {
    return this.#rows.get(id);
  }
  values(): Iterable<T> {
    return this.#rows.values();
  }
  put(row: T): void {
    const old = this.#rows.get(row.id);
    this.#rows.set(row.id, row);
    for (const index of this.#indexes) index.put(row, old);
  }
  delete(id: string): void {
    const row = this.#rows.get(id);
    if (!row) return;
    this.#rows.delete(id);
    for (const index of this.#indexes) index.delete(row);
  }
  /** Replaces this table's content by that of `other`, which must not be used again. */
  adopt(other: this): void {
    this.#rows = other.#rows;
    for (const [position, index] of this.#indexes.entries())
      index.adopt(must(other.#indexes[position], 'the same index'));
  }
  /** Must be called while the table is empty: it does not add existing rows. */
  protected addIndex(getKey: (row: T) => string, hasSameKey?: (a: T, b: T) => boolean): Index<T> {
    const index = new Index(this.#rows, getKey, hasSameKey);
    this.#indexes.push(index);
    return index;
  }
  protected addMultiIndex(
    getKeys: (row: T) => readonly string[],
    hasSameKeys?: (a: T, b: T) => boolean,
  ): MultiIndex<T> {
    const index = new MultiIndex(this.#rows, getKeys, hasSameKeys);
    this.#indexes.push(index);
    return index;
  }
}

/** A table of objects with unique names. */
export class NamedTable<T extends { id: string; spec: { name: string } }> extends ObjectTable<T> {
  readonly #byName = this.addIndex((row) => row.spec.name);

  byName(name: string): T | undefined {
    for (const row of this.#byName.get(name)) return row;
    return undefined;
  }
}

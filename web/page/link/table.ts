import { signal, type Signal } from '@preact/signals';
import type { TableChange } from '../../protocol/picture.js';

/**
 * A table of rows by id, with secondary indexes ("groups"). A component that reads rows re-renders when they change:
 * each read accesses a Preact signal (`version`), which subscribes the component.
 */
export class ReactiveTable<Row extends { id: string }> {
  readonly #rows = new Map<string, Row>();
  readonly #groups = new Map<string, RowGroup<Row>>();
  readonly #getGroupKeys: (row: Row) => string[];
  readonly #version = signal(0);

  /** `getGroupKeys` returns the keys of the groups that a row belongs to. */
  constructor(getGroupKeys: (row: Row) => string[] = () => []) {
    this.#getGroupKeys = getGroupKeys;
  }

  list(): Row[] {
    return [...this.#trackRows().values()];
  }
  get size(): number {
    return this.#trackRows().size;
  }
  get(id: string): Row | undefined {
    return this.#trackRows().get(id);
  }
  /** Unlike the other methods, this one subscribes the caller only to changes of this group. */
  listGroup(key: string): Row[] {
    const group = this.#groups.get(key);
    void (group?.version ?? this.#version).value;
    return [...(group?.rows.values() ?? [])];
  }

  /** Must be called within a signal `batch`. With `isWhole`, `put` replaces all existing rows. */
  apply({ put, remove }: TableChange<Row>, isWhole: boolean): void {
    for (const id of isWhole ? [...this.#rows.keys()] : remove) this.#remove(id);
    for (const row of put) {
      this.#remove(row.id);
      this.#rows.set(row.id, row);
      for (const key of this.#getGroupKeys(row)) {
        const group = this.#groups.get(key) ?? { rows: new Map<string, Row>(), version: signal(0) };
        this.#groups.set(key, group);
        group.rows.set(row.id, row);
        group.version.value++;
      }
    }
    this.#version.value++;
  }

  #remove(id: string): void {
    const row = this.#rows.get(id);
    this.#rows.delete(id);
    for (const key of row ? this.#getGroupKeys(row) : []) {
      const group = this.#groups.get(key);
      if (!group?.rows.delete(id)) continue;
      group.version.value++;
      if (group.rows.size === 0) this.#groups.delete(key);
    }
  }

  /** Returns all rows, and subscribes the caller to every change. */
  #trackRows(): ReadonlyMap<string, Row> {
    void this.#version.value;
    return this.#rows;
  }
}

interface RowGroup<Row> {
  rows: Map<string, Row>;
  version: Signal<number>;
}

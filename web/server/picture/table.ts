import { isDeepStrictEqual } from 'node:util';
import type { TableChange } from '../../protocol/picture.js';

/**
 * Holds the summaries of one kind of object as the browser tabs last got them, and tracks which of them may be outdated
 * (dirty).
 */
export class SummaryTable<Row extends { id: string }> {
  readonly #rows = new Map<string, Row>();
  readonly #dirtyIds = new Set<string>();

  markDirty(id: string): void {
    this.#dirtyIds.add(id);
  }
  /** Marks these objects, and all existing rows, as dirty. */
  markAllDirty(objects: Iterable<{ id: string }>): void {
    for (const { id } of [...objects, ...this.#rows.values()]) this.markDirty(id);
  }

  /** Recomputes the dirty rows. Returns the changes, or undefined if there are none. */
  refresh(computeRow: (id: string) => Row | undefined): TableChange<Row> | undefined {
    const change: TableChange<Row> = { put: [], remove: [] };
    for (const id of this.#dirtyIds) {
      const row = computeRow(id);
      if (isDeepStrictEqual(row, this.#rows.get(id))) continue;
      if (row) {
        this.#rows.set(id, row);
        change.put.push(row);
      } else {
        this.#rows.delete(id);
        change.remove.push(id);
      }
    }
    this.#dirtyIds.clear();
    return change.put.length + change.remove.length > 0 ? change : undefined;
  }

  getSnapshot(): TableChange<Row> {
    return { put: [...this.#rows.values()], remove: [] };
  }
}

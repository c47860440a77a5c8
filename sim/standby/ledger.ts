/** What the clients know. It never reads the managers' record. */
import type { Database } from './database.js';

export class Violation extends Error {}

export class Ledger {
  confirmed = 0;
  #last: { by: Database; position: number; commit: number | undefined } | undefined;
  readonly #replaced = new Set<Database>();

  /** How often another database has begun to confirm. */
  get failovers(): number {
    return this.#replaced.size;
  }

  /** Commits are unique, and a WAL only grows. So one that has the last confirmed commit has all before it. */
  confirm(by: Database, position: number): void {
    const last = this.#last;
    if (this.#replaced.has(by)) throw new Violation('two primaries confirm');
    if (last && by.wal[last.position - 1] !== last.commit) throw new Violation('a confirmed commit is lost');
    if (last && last.by !== by) this.#replaced.add(last.by);
    this.#last = { by, position, commit: by.wal[position - 1] };
    this.confirmed++;
  }
}

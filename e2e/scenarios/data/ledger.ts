/** What a client knows about its database without asking the cluster: which rows it had at which time. */
import assert from 'node:assert/strict';
import { must } from '../../../lib/assert.js';

interface Entry {
  /** The change was made between these two times. */
  asked: number;
  confirmed: number;
  rows: readonly number[];
}

export class Ledger {
  readonly #entries: Entry[] = [{ asked: 0, confirmed: 0, rows: [] }];

  get rows(): readonly number[] {
    return must(this.#entries.at(-1), 'an entry').rows;
  }

  /** Makes a change after which the database has these rows. */
  async record<Result>(rows: readonly number[], change: () => Promise<Result>): Promise<Result> {
    const asked = Date.now();
    const result = await change();
    this.#entries.push({ asked, confirmed: Date.now(), rows });
    return result;
  }

  /** The rows must be those that the database had within the second that a restore names. */
  checkNamedMoment(said: string, rows: readonly number[]): void {
    const from = Date.parse(/, up to (\S+Z) /.exec(said)?.[1] ?? '');
    const possible = this.#entries
      .filter(({ asked }, at) => asked < from + 1000 && (this.#entries[at + 1]?.confirmed ?? Infinity) >= from)
      .map((entry) => entry.rows.join());
    assert.ok(possible.includes(rows.join()), `it has [${rows.join()}], not [${possible.join('] or [')}]: ${said}`);
  }
}

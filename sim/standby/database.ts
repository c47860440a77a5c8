/** A primary of PostgreSQL, as far as synchronous commit goes. */
import type { SyncRule } from '../../manager/data/standby/pair.js';

export class Database {
  epoch: number;
  /** The name of the clone that it was promoted from. */
  readonly origin: string;
  /** The commits on its disk. A position is a length of this list. */
  readonly wal: number[];
  isRunning = false;
  /** As on the disk, and as status queries show it. Commits obey it only after `reload`. */
  rule: SyncRule | undefined;
  #inForce: SyncRule | undefined;
  /** No client waits for a commit up to this position. */
  #answered = 0;
  readonly #confirm: (by: Database, position: number) => void;

  constructor(data: Pick<Database, 'epoch' | 'origin' | 'wal'>, confirm: (by: Database, position: number) => void) {
    this.epoch = data.epoch;
    this.origin = data.origin;
    this.wal = data.wal;
    this.#confirm = confirm;
  }

  start(): void {
    if (this.isRunning) return;
    this.isRunning = true;
    this.#answered = this.wal.length;
    this.reload();
  }
  reload(): void {
    this.#inForce = this.rule;
    if (!this.#inForce) this.#confirmUpTo(this.wal.length);
  }
  write(commit: number): void {
    this.wal.push(commit);
    if (!this.#inForce) this.#confirmUpTo(this.wal.length);
  }
  acknowledge(clone: string, position: number): void {
    if (clone === this.#inForce?.clone) this.#confirmUpTo(position);
  }

  #confirmUpTo(position: number): void {
    while (this.#answered < position) this.#confirm(this, ++this.#answered);
  }
}

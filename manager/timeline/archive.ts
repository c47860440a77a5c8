/**
 * This manager's copy of the timeline: two shelves in one database, and the entries that wait to be written.
 *
 * Owns: the database, when it is written, and its bounds.
 * Never: touches the disk in `append`; fails because the disk does.
 */
import type { Cancel, Clock, Millis } from '../../lib/clock.js';
import { hasCode } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';
import { Turns } from '../../lib/turns.js';
import { budgetOf, type Budget } from '../../model/timeline/types.js';
import type { HistoryDb, OpenDb } from '../sealed-db.js';
import { Shelf, type Bounds, type Contents, type Run } from './shelf.js';
import { including } from './spans.js';

export interface ArchiveOptions {
  openDb: OpenDb;
  clock: Clock;
  log: Log;
  /** Called when entries have been given up, which other managers may have. */
  onLost: () => void;
  /** Default: those of lib/limits. */
  bounds?: Readonly<Record<Budget, Bounds>>;
}

/** What one budget has at a moment. An entry may be both in a page and waiting. */
export interface Holding extends Pick<Contents, 'heads' | 'known'> {
  shelf: Shelf;
  waiting: Run['entries'];
}

const BOUNDS = {
  changes: { age: limits.timeline_changes_ms, bytes: limits.timeline_changes_bytes },
  activity: { age: limits.timeline_activity_ms, bytes: limits.timeline_activity_bytes },
};
/** What a crash takes of this time comes back from the raft log, or from other managers. */
const WRITE_AFTER: Millis = 2_000;
/** Waiting entries are written, or dropped, in runs of about this many. */
const RUN_ENTRIES = 1_000;
/** Without commits, pages still expire, and others may fill the disk. */
const LOOK_EVERY: Millis = 30_000;

export class Archive {
  /** The more valuable one comes first. */
  readonly shelves: readonly Shelf[];
  readonly #options: ArchiveOptions;
  readonly #db: HistoryDb;
  readonly #turns = new Turns();
  /** Entries of both budgets, oldest first. A run that is being written does not change. */
  #waiting: Run[] = [];
  #growing: Run | undefined;
  #cancel: Cancel = () => undefined;
  #isDue = false;
  #isClosed = false;

  constructor(options: ArchiveOptions) {
    const { clock, onLost, bounds = BOUNDS } = options;
    this.#options = options;
    const forget = (): void => {
      for (const shelf of this.shelves) shelf.forget();
      onLost();
    };
    const db = (this.#db = options.openDb(forget));
    this.shelves = (['changes', 'activity'] as const).map(
      (budget) => new Shelf({ db, budget, bounds: bounds[budget], clock }),
    );
    this.#writeAfter(LOOK_EVERY);
  }

  /** Takes the entries of the next commit. */
  append({ span, entries }: Run): void {
    const run = this.#growing;
    if (run?.span.through === span.after && run.entries.length < RUN_ENTRIES) {
      run.span = { after: run.span.after, through: span.through };
      run.entries.push(...entries);
    } else {
      this.#growing = { span, entries: [...entries] };
      this.#waiting.push(this.#growing);
      this.#dropOldest();
    }
    if (!this.#isDue) this.#writeAfter(WRITE_AFTER);
    this.#isDue = true;
  }

  /** Whether the disk has room for entries of other managers, with some to spare so that they do not leave at once. */
  get hasRoom(): boolean {
    return this.#db.room() > limits.history_kept_bytes;
  }

  /** While the database cannot be read, only the waiting entries are known. */
  holdings(): Promise<Holding[]> {
    const runs = this.#waiting.map(({ span, entries }) => ({ span, entries: [...entries] }));
    const holding = async (shelf: Shelf): Promise<Holding> => {
      const { heads, known } = (await unlessUnavailable(shelf.contents())) ?? { heads: [], known: [] };
      const waiting = runs.flatMap((run) => partFor(shelf, run).entries);
      return { shelf, heads, known: runs.reduce((all, { span }) => including(all, span), known), waiting };
    };
    return Promise.all(this.shelves.map(holding));
  }

  /** Writes the waiting entries, and enforces the bounds. If the disk refuses, they keep waiting. */
  write(): Promise<void> {
    this.#isDue = false;
    this.#writeAfter(LOOK_EVERY);
    return this.#turns.take(() => unlessUnavailable(this.#write()));
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#cancel();
    // A manager that could not start leaves its files alone.
    await (this.#waiting.length > 0 ? this.write() : this.#turns.take(() => Promise.resolve()));
    await this.#db.close();
  }

  async #write(): Promise<void> {
    for (const shelf of [...this.shelves].reverse()) {
      const room = this.#db.room();
      if (room < 0 && (await shelf.shrink(-room))) this.#options.onLost();
    }
    this.#growing = undefined;
    for (const run of [...this.#waiting]) {
      for (const shelf of this.shelves) await shelf.add(partFor(shelf, run));
      this.#waiting = this.#waiting.filter((other) => other !== run);
    }
    for (const shelf of this.shelves) await shelf.expire();
  }

  #writeAfter(ms: Millis): void {
    const { clock, log } = this.#options;
    this.#cancel();
    if (this.#isClosed) return;
    this.#cancel = clock.after(ms, () => {
      this.write().catch((error: unknown) => log.error({ err: error }, 'cannot write the timeline'));
    });
  }

  /** What is dropped becomes a gap. */
  #dropOldest(): void {
    let count = this.#waiting.reduce((sum, { entries }) => sum + entries.length + 1, 0);
    if (count <= limits.timeline_waiting_max) return;
    while (count > limits.timeline_waiting_max) count -= (this.#waiting.shift()?.entries.length ?? 0) + 1;
    if (this.#waiting.length === 0) this.#growing = undefined;
    this.#options.onLost();
  }
}

const partFor = ({ budget }: Shelf, { span, entries }: Run): Run => ({
  span,
  entries: entries.filter(({ type }) => budgetOf(type) === budget),
});

/** Returns undefined if the database has failed, which it logs itself. */
export async function unlessUnavailable<Result>(work: Promise<Result>): Promise<Result | undefined> {
  try {
    return await work;
  } catch (error) {
    if (hasCode(error, 'HISTORY_UNAVAILABLE')) return undefined;
    throw error;
  }
}

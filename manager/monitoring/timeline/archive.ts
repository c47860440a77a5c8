/**
 * This manager's copy of the timeline (the cluster's event history). Entries belong to one of two budgets, `changes`
 * and `activity`, each with its own retention and its own partition of the database. New entries are buffered, and then
 * written in compressed pages. A run is all entries in a span of commits.
 *
 * Owns: the database, when it is written, and its bounds.
 * Never: touches the disk in `append`; fails because the disk does.
 */
import type { Cancel, Clock, Millis } from '../../../lib/clock.js';
import type { OpenDb } from '../../../lib/history/sealed-db.js';
import { HistoryStore, unlessUnavailable } from '../../../lib/history/store.js';
import { limits } from '../../../lib/limits.js';
import type { Log } from '../../../lib/log.js';
import { Mutex } from '../../../lib/mutex.js';
import { budgetOf, type Budget, type TimelineEntry } from '../../../model/timeline/types.js';
import { entriesOf, type Head } from './pages.js';
import { Partition, readPage, type Bounds, type Run } from './partition.js';
import { including, type Span } from './spans.js';

export interface ArchiveOptions {
  openDb: OpenDb;
  clock: Clock;
  log: Log;
  /** Called when entries have been dropped, so that they can be fetched from other managers. */
  onLost: () => void;
  /** Default: the bounds in lib/limits. */
  bounds?: Readonly<Record<Budget, Bounds>>;
}

/**
 * What one budget contains at a moment. `known` has the spans of commits that it covers. An entry may be both in a page
 * and in `unwritten`.
 */
export interface Contents {
  budget: Budget;
  /** The headers of the pages, in the order of their keys. */
  heads: readonly Head[];
  known: readonly Span[];
  waiting: TimelineEntry[];
  /**
   * Returns the entries of a page. Returns none if the page has been removed, or if `mentions` are given and it
   * contains none of these strings.
   */
  read: (head: Head, mentions: readonly string[]) => Promise<TimelineEntry[]>;
}

/** The more valuable budget comes first. */
const BUDGETS = ['changes', 'activity'] as const;
const BOUNDS = {
  changes: { age: limits.timeline_changes_ms, bytes: limits.timeline_changes_bytes },
  activity: { age: limits.timeline_activity_ms, bytes: limits.timeline_activity_bytes },
};
/** Entries that a crash loses within this delay come back from the raft log, or from other managers. */
const WRITE_AFTER: Millis = 2_000;
/** Unwritten entries are written, or dropped, in runs of about this many. */
const RUN_ENTRIES = 1_000;
/** Without commits, pages still expire, and other programs may fill the disk. */
const LOOK_EVERY: Millis = 30_000;

export class Archive {
  readonly #options: ArchiveOptions;
  readonly #store: HistoryStore<Record<Budget, Partition>>;
  readonly #mutex = new Mutex();
  /** The buffered entries of both budgets, oldest first. A run that is being written does not change. */
  #waiting: Run[] = [];
  #growing: Run | undefined;
  #cancel: Cancel = () => undefined;
  #isDue = false;
  #isClosed = false;

  constructor(options: ArchiveOptions) {
    this.#options = options;
    this.#store = new HistoryStore({
      ...options,
      load: async (db) => ({
        changes: await Partition.load(db, 'changes'),
        activity: await Partition.load(db, 'activity'),
      }),
    });
    this.#writeAfter(LOOK_EVERY);
  }

  /** Buffers the entries of the next commit. */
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

  /**
   * Whether the disk has room for entries of other managers, with some to spare so that they are not evicted at once.
   */
  get hasRoom(): boolean {
    return this.#store.db.room() > limits.history_kept_bytes;
  }

  /** While the database cannot be read, only the unwritten entries are known. */
  async contents(): Promise<Contents[]> {
    const runs = this.#waiting.map(({ span, entries }) => ({ span, entries: [...entries] }));
    const contentsOf = (budget: Budget, stored?: Partition): Contents => ({
      budget,
      heads: stored?.pages.heads ?? [],
      known: runs.reduce((all, { span }) => including(all, span), stored?.known ?? []),
      waiting: runs.flatMap((run) => partFor(budget, run).entries),
      read: async (head, mentions) => {
        const content = await readPage(this.#store.db, budget, head);
        const isWanted = content && (mentions.length === 0 || mentions.some((text) => content.includes(text)));
        return isWanted ? entriesOf(content) : [];
      },
    });
    const whole = this.#store.use((stored) => BUDGETS.map((budget) => contentsOf(budget, stored[budget])));
    return (await unlessUnavailable(whole)) ?? BUDGETS.map((budget) => contentsOf(budget));
  }

  /** Serves another manager's fetch: see TimelinePartition.readFirstRun. Throws HISTORY_UNAVAILABLE. */
  async firstRun(name: string, span: Span): Promise<Run | undefined> {
    await this.write();
    const budget = BUDGETS.find((each) => each === name);
    return budget && this.#store.use((stored) => stored[budget].firstRun(span));
  }

  /** Stores a run of another manager. Throws HISTORY_UNAVAILABLE. */
  async add(budget: Budget, run: Run): Promise<void> {
    await this.#addPages(budget, run);
    await this.#expire(budget);
  }

  /** Writes the buffered entries, and enforces the bounds. If the write fails, they stay buffered. */
  write(): Promise<void> {
    this.#isDue = false;
    this.#writeAfter(LOOK_EVERY);
    return this.#mutex.run(() => unlessUnavailable(this.#write()));
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#cancel();
    // A manager that could not start leaves its files alone.
    await (this.#waiting.length > 0 ? this.write() : this.#mutex.run(() => Promise.resolve()));
    await this.#store.db.close();
  }

  async #write(): Promise<void> {
    for (const budget of BUDGETS.toReversed()) {
      const room = this.#store.db.room();
      if (room < 0 && (await this.#store.use((stored) => stored[budget].shrink(-room)))) this.#options.onLost();
    }
    this.#growing = undefined;
    for (const run of [...this.#waiting]) {
      for (const budget of BUDGETS) await this.#addPages(budget, partFor(budget, run));
      this.#waiting = this.#waiting.filter((other) => other !== run);
    }
    for (const budget of BUDGETS) await this.#expire(budget);
  }

  /** Writes one page at a time, so that readers and other writers get their turn. */
  async #addPages(budget: Budget, run: Run): Promise<void> {
    while (await this.#store.use((stored) => stored[budget].addPage(run)));
  }

  #expire(budget: Budget): Promise<void> {
    const { bounds = BOUNDS, clock } = this.#options;
    return this.#store.use((stored) => stored[budget].expire(bounds[budget], clock.now()));
  }

  #writeAfter(ms: Millis): void {
    const { clock, log } = this.#options;
    this.#cancel();
    if (this.#isClosed) return;
    this.#cancel = clock.after(ms, () => {
      this.write().catch((error: unknown) => log.error({ err: error }, 'cannot write the timeline'));
    });
  }

  /** Keeps the buffer within its limit. Dropped entries become a gap in the timeline. */
  #dropOldest(): void {
    let count = this.#waiting.reduce((sum, { entries }) => sum + entries.length + 1, 0);
    if (count <= limits.timeline_waiting_max) return;
    while (count > limits.timeline_waiting_max) count -= (this.#waiting.shift()?.entries.length ?? 0) + 1;
    if (this.#waiting.length === 0) this.#growing = undefined;
    this.#options.onLost();
  }
}

const partFor = (budget: Budget, { span, entries }: Run): Run => ({
  span,
  entries: entries.filter(({ type }) => budgetOf(type) === budget),
});

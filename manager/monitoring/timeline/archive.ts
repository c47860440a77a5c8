/**
 * Stores this manager's copy of the timeline in a local database. New entries are buffered, and then written in
 * compressed blocks ("pages"). `append` never touches the disk, and a failing disk never fails the manager.
 *
 * Each entry belongs to one of two retention classes (called "budgets" in type names), `changes` or the less valuable
 * `activity`. Each class has its own limits of age and size, and its own partition of the database. Entries arrive in
 * batches: a `TimelineSpanEntries` has all entries of one `span`, which is a range of consecutive raft commits.
 */
import type { Cancel, Clock, Millis } from '../../../lib/clock.js';
import type { OpenHistoryDb } from '../../../lib/history/sealed-db.js';
import { HistoryStore, ignoreHistoryUnavailable } from '../../../lib/history/store.js';
import { limits } from '../../../lib/limits.js';
import type { Log } from '../../../lib/log.js';
import { Mutex } from '../../../lib/mutex.js';
import { getRetentionBudget, type RetentionBudget, type TimelineEntry } from '../../../model/timeline/types.js';
import { decodePageEntries, type PageHeader } from './pages.js';
import { TimelinePartition, readPage, type RetentionBounds, type TimelineSpanEntries } from './partition.js';
import { addSpan, type CommitSpan } from './spans.js';

export interface TimelineArchiveOptions {
  openDb: OpenHistoryDb;
  clock: Clock;
  log: Log;
  /** Called when entries have been dropped, so that they can be fetched from other managers. */
  onLost: () => void;
  /** Default: the bounds in lib/limits. */
  bounds?: Readonly<Record<RetentionBudget, RetentionBounds>>;
}

/**
 * What one retention class contains at a point in time. `known` has the ranges of commits that it covers. An entry may
 * be both in a page and in `unwritten`.
 */
export interface BudgetSnapshot {
  budget: RetentionBudget;
  /** The headers of the pages, in the order of their keys. */
  heads: readonly PageHeader[];
  known: readonly CommitSpan[];
  unwritten: TimelineEntry[];
  /**
   * Returns the entries of a page. Returns none if the page has been removed, or if `searchTerms` are given and it
   * contains none of these strings.
   */
  read: (head: PageHeader, searchTerms: readonly string[]) => Promise<TimelineEntry[]>;
}

/** The more valuable class comes first. */
const RETENTION_CLASSES = ['changes', 'activity'] as const;
const BOUNDS = {
  changes: { age: limits.timeline_changes_ms, bytes: limits.timeline_changes_bytes },
  activity: { age: limits.timeline_activity_ms, bytes: limits.timeline_activity_bytes },
};
/** Entries that a crash loses within this delay come back from the raft log, or from other managers. */
const WRITE_DELAY: Millis = 2_000;
/** Unwritten entries are written, or dropped, in batches of about this many. */
const BATCH_ENTRIES = 1_000;
/** Without commits, pages still expire, and other programs may fill the disk. */
const MAINTENANCE_INTERVAL: Millis = 30_000;

export class TimelineArchive {
  readonly #options: TimelineArchiveOptions;
  readonly #history: HistoryStore<Record<RetentionBudget, TimelinePartition>>;
  readonly #mutex = new Mutex();
  /** The buffered entries of both retention classes, oldest first. A batch that is being written does not change. */
  #unwritten: TimelineSpanEntries[] = [];
  /** The last batch of `#unwritten`, as long as `append` may still add to it. */
  #openBatch: TimelineSpanEntries | undefined;
  #cancel: Cancel = () => undefined;
  #isWriteScheduled = false;
  #isClosed = false;

  constructor(options: TimelineArchiveOptions) {
    this.#options = options;
    this.#history = new HistoryStore({
      ...options,
      load: async (db) => ({
        changes: await TimelinePartition.load(db, 'changes'),
        activity: await TimelinePartition.load(db, 'activity'),
      }),
    });
    this.#scheduleWrite(MAINTENANCE_INTERVAL);
  }

  /** Buffers the entries of the next commit. */
  append({ span, entries }: TimelineSpanEntries): void {
    const batch = this.#openBatch;
    if (batch?.span.through === span.after && batch.entries.length < BATCH_ENTRIES) {
      batch.span = { after: batch.span.after, through: span.through };
      batch.entries.push(...entries);
    } else {
      this.#openBatch = { span, entries: [...entries] };
      this.#unwritten.push(this.#openBatch);
      this.#dropOldest();
    }
    if (!this.#isWriteScheduled) this.#scheduleWrite(WRITE_DELAY);
    this.#isWriteScheduled = true;
  }

  /**
   * Whether the disk has room for entries of other managers, with some to spare so that they are not evicted at once.
   */
  get hasRoom(): boolean {
    return this.#history.db.room() > limits.history_kept_bytes;
  }

  /** While the database cannot be read, only the unwritten entries are known. */
  async snapshot(): Promise<BudgetSnapshot[]> {
    const batches = this.#unwritten.map(({ span, entries }) => ({ span, entries: [...entries] }));
    const snapshotClass = (retentionClass: RetentionBudget, stored?: TimelinePartition): BudgetSnapshot => ({
      budget: retentionClass,
      heads: stored?.pages.heads ?? [],
      known: batches.reduce((all, { span }) => addSpan(all, span), stored?.known ?? []),
      unwritten: batches.flatMap((batch) => filterBatchByClass(retentionClass, batch).entries),
      read: async (head, searchTerms) => {
        const content = await readPage(this.#history.db, retentionClass, head);
        const isWanted = content && (searchTerms.length === 0 || searchTerms.some((text) => content.includes(text)));
        return isWanted ? decodePageEntries(content) : [];
      },
    });
    const snapshots = this.#history.use((stored) =>
      RETENTION_CLASSES.map((retentionClass) => snapshotClass(retentionClass, stored[retentionClass])),
    );
    return (
      (await ignoreHistoryUnavailable(snapshots)) ??
      RETENTION_CLASSES.map((retentionClass) => snapshotClass(retentionClass))
    );
  }

  /**
   * Serves another manager's fetch: returns the first contiguous part ("run") of `span` that this manager has in the
   * retention class `name`. Throws HISTORY_UNAVAILABLE.
   */
  async readFirstRun(name: string, span: CommitSpan): Promise<TimelineSpanEntries | undefined> {
    await this.write();
    const retentionClass = RETENTION_CLASSES.find((each) => each === name);
    return retentionClass && this.#history.use((stored) => stored[retentionClass].readFirstRun(span));
  }

  /** Stores a batch that was fetched from another manager. Throws HISTORY_UNAVAILABLE. */
  async add(retentionClass: RetentionBudget, batch: TimelineSpanEntries): Promise<void> {
    await this.#addPages(retentionClass, batch);
    await this.#expire(retentionClass);
  }

  /** Writes the buffered entries, and enforces the bounds. If the write fails, they stay buffered. */
  write(): Promise<void> {
    this.#isWriteScheduled = false;
    this.#scheduleWrite(MAINTENANCE_INTERVAL);
    return this.#mutex.run(() => ignoreHistoryUnavailable(this.#write()));
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#cancel();
    // With nothing buffered, only wait for a running write. So a manager that could not start leaves its files alone.
    await (this.#unwritten.length > 0 ? this.write() : this.#mutex.run(() => Promise.resolve()));
    await this.#history.db.close();
  }

  /**
   * Negative `room` is the number of bytes that must be freed on the disk. The less valuable retention class gives them
   * up first.
   */
  async #write(): Promise<void> {
    for (const retentionClass of RETENTION_CLASSES.toReversed()) {
      const room = this.#history.db.room();
      if (room < 0 && (await this.#history.use((stored) => stored[retentionClass].shrink(-room))))
        this.#options.onLost();
    }
    this.#openBatch = undefined;
    for (const batch of [...this.#unwritten]) {
      for (const retentionClass of RETENTION_CLASSES)
        await this.#addPages(retentionClass, filterBatchByClass(retentionClass, batch));
      this.#unwritten = this.#unwritten.filter((other) => other !== batch);
    }
    for (const retentionClass of RETENTION_CLASSES) await this.#expire(retentionClass);
  }

  /** Writes one page at a time, so that readers and other writers get their turn. */
  async #addPages(retentionClass: RetentionBudget, batch: TimelineSpanEntries): Promise<void> {
    while (await this.#history.use((stored) => stored[retentionClass].addPage(batch)));
  }

  #expire(retentionClass: RetentionBudget): Promise<void> {
    const { bounds = BOUNDS, clock } = this.#options;
    return this.#history.use((stored) => stored[retentionClass].expire(bounds[retentionClass], clock.now()));
  }

  #scheduleWrite(ms: Millis): void {
    const { clock, log } = this.#options;
    this.#cancel();
    if (this.#isClosed) return;
    this.#cancel = clock.after(ms, () => {
      this.write().catch((error: unknown) => log.error({ err: error }, 'cannot write the timeline'));
    });
  }

  /** Keeps the buffer within its limit. Dropped entries become a gap in the timeline. */
  #dropOldest(): void {
    let count = this.#unwritten.reduce((sum, { entries }) => sum + entries.length + 1, 0);
    if (count <= limits.timeline_waiting_max) return;
    while (count > limits.timeline_waiting_max) count -= (this.#unwritten.shift()?.entries.length ?? 0) + 1;
    if (this.#unwritten.length === 0) this.#openBatch = undefined;
    this.#options.onLost();
  }
}

const filterBatchByClass = (
  retentionClass: RetentionBudget,
  { span, entries }: TimelineSpanEntries,
): TimelineSpanEntries => ({
  span,
  entries: entries.filter(({ type }) => getRetentionBudget(type) === retentionClass),
});

/**
 * Stores one part of the timeline on disk, in compressed pages of entries. Entries are divided into classes, called
 * "budgets", and each has its own limits of age and size, and its own partition. A "span" is a range of raft commits,
 * from `after` (exclusive) to `through`. Entry keys and the ends of spans sort as text.
 *
 * A manager may have missed some commits. So the partition also stores `known`, the spans that it has seen, and each
 * write changes the pages and `known` together. It never stores an entry twice, and no page reaches across commits that
 * it has not seen.
 */
import { formatRfc3339, type Millis } from '../../../lib/clock.js';
import type { HistoryDb, HistoryWrite } from '../../../lib/history/sealed-db.js';
import { SegmentSeries } from '../../../lib/history/segments.js';
import { limits } from '../../../lib/limits.js';
import type { RetentionBudget, TimelineEntry } from '../../../model/timeline/types.js';
import type { TimelineSpans } from '../../../proto/gen/swarm/v1/TimelineSpans.js';
import { getCodec } from '../../../proto/messages.js';
import { TIMELINE_START, getPositionAfterKey } from './keys.js';
import { decodePageEntries, fillPage, hasPageRoom, type PageHeader } from './pages.js';
import { spanContains, addSpan, findMissingSpans, trimSpansBefore, intersectSpans, type CommitSpan } from './spans.js';

/** All entries of one budget in a span of commits. */
export interface TimelineSpanEntries {
  span: CommitSpan;
  entries: TimelineEntry[];
}

export interface RetentionBounds {
  age: Millis;
  bytes: number;
}

/**
 * A page's head is its metadata: the keys of its `first` and `last` entries, the `latest` time of an entry, and its
 * size.
 */
const headCodec = getCodec<PageHeader, PageHeader>('TimelinePageHead');
const spansCodec = getCodec<TimelineSpans, TimelineSpans>('TimelineSpans');

/** The size of a page's database keys, encryption overhead and header. */
const PAGE_OVERHEAD_BYTES = 400;
/** Each removal makes LevelDB rewrite files, so a removal goes down to this share of the limit. */
const LOW_WATERMARK = 0.95;

const getPageKey = (budget: RetentionBudget, first: string): string => `${budget}/page/${first}`;
const getKnownSpansKey = (budget: RetentionBudget): string => `${budget}/known/`;

/** Returns the encoded entries of a page, unless it has been removed. */
export async function readPage(
  db: HistoryDb,
  budget: RetentionBudget,
  { first }: PageHeader,
): Promise<Buffer | undefined> {
  const stored = await db.get(getPageKey(budget, first));
  return stored && db.decompress(stored);
}

export class TimelinePartition {
  readonly #db: HistoryDb;
  readonly #budget: RetentionBudget;
  readonly pages: SegmentSeries<PageHeader>;
  known: readonly CommitSpan[];

  private constructor(
    db: HistoryDb,
    budget: RetentionBudget,
    pages: SegmentSeries<PageHeader>,
    known: readonly CommitSpan[],
  ) {
    this.#db = db;
    this.#budget = budget;
    this.pages = pages;
    this.known = known;
  }

  static async load(db: HistoryDb, budget: RetentionBudget): Promise<TimelinePartition> {
    const known = await db.get(getKnownSpansKey(budget));
    const pages = await SegmentSeries.load<PageHeader>(db, {
      headPrefix: `${budget}/head/`,
      contentPrefix: getPageKey(budget, ''),
      codec: headCodec,
      getId: ({ first }) => first,
      getBytes: ({ stored_bytes }) => stored_bytes,
      listContentKeys: ({ first }) => [getPageKey(budget, first)],
    });
    return new TimelinePartition(db, budget, pages, known ? spansCodec.decode(known).spans : []);
  }

  /**
   * Stores at most one page of the given entries, from the parts of their span that are not known yet. Returns false if
   * the whole span is known.
   */
  async addPage(spanEntries: TimelineSpanEntries): Promise<boolean> {
    const [span] = findMissingSpans(this.known, spanEntries.span);
    if (!span) return false;
    const entries = spanEntries.entries.filter(({ key }) => spanContains(span, key));
    const [first] = entries;
    if (!first) return this.#db.write([this.#setKnown(addSpan(this.known, span))]).then(() => true);
    const previousPage = this.pages.heads.findLast(({ last }) => last < first.key);
    const isContinued =
      previousPage &&
      hasPageRoom(previousPage, first) &&
      findMissingSpans(this.known, { after: previousPage.last, through: span.after }).length === 0;
    const content = isContinued ? await readPage(this.#db, this.#budget, previousPage) : undefined;
    const { page, taken } = fillPage(previousPage && content && { head: previousPage, content }, entries);
    const stored = await this.#db.compress(page.content);
    const head = { ...page.head, stored_bytes: stored.length + PAGE_OVERHEAD_BYTES };
    const through = taken < entries.length ? getPositionAfterKey(head.last) : span.through;
    await this.pages.put(head, [
      [getPageKey(this.#budget, head.first), stored],
      this.#setKnown(addSpan(this.known, { after: span.after, through })),
    ]);
    return true;
  }

  /** Returns the first part of `span` that is known, with at most one page of entries. */
  async readFirstRun(span: CommitSpan): Promise<TimelineSpanEntries | undefined> {
    const [part] = intersectSpans(this.known, span);
    if (!part) return undefined;
    const [head, next] = this.pages.heads.filter(({ first, last }) => last > part.after && first <= part.through);
    const content = head && (await readPage(this.#db, this.#budget, head));
    const entries = content ? decodePageEntries(content).filter(({ key }) => spanContains(part, key)) : [];
    return { span: head && next ? { after: part.after, through: getPositionAfterKey(head.last) } : part, entries };
  }

  /**
   * Removes the oldest pages beyond the bounds. Their commits stay in `known`, so that other managers do not send them
   * again.
   */
  expire({ age, bytes }: RetentionBounds, now: Millis): Promise<void> {
    const { pages } = this;
    const oldest = formatRfc3339(now - age);
    const firstUnexpired = pages.heads.findIndex(({ latest }) => latest >= oldest);
    const surplusCount = pages.bytes > bytes ? pages.countExcessSegments(LOW_WATERMARK * bytes) : 0;
    const count = Math.max(firstUnexpired === -1 ? pages.heads.length : firstUnexpired, surplusCount);
    return this.#remove(count, (through) => addSpan(this.known, { after: TIMELINE_START, through }));
  }

  /**
   * Drops the oldest pages to free `bytes` on a full disk, and returns whether there were any to drop. They become a
   * gap, which other managers can fill later.
   */
  async shrink(bytes: number): Promise<boolean> {
    const keptBytesMin = limits.history_kept_bytes / 2;
    if (this.pages.bytes <= keptBytesMin) return false;
    const count = this.pages.countExcessSegments(LOW_WATERMARK * Math.max(keptBytesMin, this.pages.bytes - bytes));
    await this.#remove(count, (through) => trimSpansBefore(this.known, through));
    return true;
  }

  async #remove(count: number, computeKnownSpans: (through: string) => CommitSpan[]): Promise<void> {
    const last = this.pages.heads[count - 1];
    if (last) await this.pages.deleteOldest(count, [this.#setKnown(computeKnownSpans(getPositionAfterKey(last.last)))]);
  }

  /**
   * Sets `known`, and returns the database write that stores it. If that write fails, the history store loads the
   * partition again.
   */
  #setKnown(spans: CommitSpan[]): HistoryWrite {
    this.known = spans;
    return [getKnownSpansKey(this.#budget), spansCodec.encode({ spans })];
  }
}

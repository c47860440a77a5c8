/**
 * The stored timeline entries of one budget (retention class), in compressed pages.
 *
 * Owns: its pages, and `known`, the spans of commits that they cover. Each write changes both together.
 * Never: stores an entry twice; lets a page reach across commits that it has not seen.
 */
import { rfc3339, type Millis } from '../../../lib/clock.js';
import type { HistoryDb, Write } from '../../../lib/history/sealed-db.js';
import { Segments } from '../../../lib/history/segments.js';
import { limits } from '../../../lib/limits.js';
import type { Budget, TimelineEntry } from '../../../model/timeline/types.js';
import type { TimelineSpans } from '../../../proto/gen/swarm/v1/TimelineSpans.js';
import { codec } from '../../../proto/messages.js';
import { BEGINNING, positionOf } from './keys.js';
import { entriesOf, fill, hasRoom, type Head } from './pages.js';
import { contains, including, missing, since, within, type Span } from './spans.js';

/** All entries of one budget in a span of commits. */
export interface Run {
  span: Span;
  entries: TimelineEntry[];
}

export interface Bounds {
  age: Millis;
  bytes: number;
}

const headCodec = codec<Head, Head>('TimelinePageHead');
const spansCodec = codec<TimelineSpans, TimelineSpans>('TimelineSpans');

/** The size of a page's database keys, encryption overhead and header. */
const PAGE_OVERHEAD_BYTES = 400;
/** Each removal makes LevelDB rewrite files, so a removal goes down to this share of the limit. */
const AFTER_REMOVAL = 0.95;

const pageKey = (budget: Budget, first: string): string => `${budget}/page/${first}`;
const knownKey = (budget: Budget): string => `${budget}/known/`;

/** Returns the encoded entries of a page, unless it has been removed. */
export async function readPage(db: HistoryDb, budget: Budget, { first }: Head): Promise<Buffer | undefined> {
  const stored = await db.get(pageKey(budget, first));
  return stored && db.decompress(stored);
}

export class Partition {
  readonly #db: HistoryDb;
  readonly #budget: Budget;
  readonly pages: Segments<Head>;
  known: readonly Span[];

  private constructor(db: HistoryDb, budget: Budget, pages: Segments<Head>, known: readonly Span[]) {
    this.#db = db;
    this.#budget = budget;
    this.pages = pages;
    this.known = known;
  }

  static async load(db: HistoryDb, budget: Budget): Promise<Partition> {
    const known = await db.get(knownKey(budget));
    const pages = await Segments.load<Head>(db, {
      headPrefix: `${budget}/head/`,
      contentPrefix: pageKey(budget, ''),
      codec: headCodec,
      idOf: ({ first }) => first,
      bytesOf: ({ stored_bytes }) => stored_bytes,
      contentKeysOf: ({ first }) => [pageKey(budget, first)],
    });
    return new Partition(db, budget, pages, known ? spansCodec.decode(known).spans : []);
  }

  /**
   * Stores at most one page from the parts of the run that are not known yet. Returns false if the whole run is known.
   */
  async addPage(run: Run): Promise<boolean> {
    const [span] = missing(this.known, run.span);
    if (!span) return false;
    const entries = run.entries.filter(({ key }) => contains(span, key));
    const [first] = entries;
    if (!first) return this.#db.write([this.#setKnown(including(this.known, span))]).then(() => true);
    const before = this.pages.heads.findLast(({ last }) => last < first.key);
    const isContinued =
      before && hasRoom(before, first) && missing(this.known, { after: before.last, through: span.after }).length === 0;
    const content = isContinued ? await readPage(this.#db, this.#budget, before) : undefined;
    const { page, taken } = fill(before && content && { head: before, content }, entries);
    const stored = await this.#db.compress(page.content);
    const head = { ...page.head, stored_bytes: stored.length + PAGE_OVERHEAD_BYTES };
    const through = taken < entries.length ? positionOf(head.last) : span.through;
    await this.pages.put(head, [
      [pageKey(this.#budget, head.first), stored],
      this.#setKnown(including(this.known, { after: span.after, through })),
    ]);
    return true;
  }

  /** Returns the first part of `span` that is known, with at most one page of entries. */
  async firstRun(span: Span): Promise<Run | undefined> {
    const [part] = within(this.known, span);
    if (!part) return undefined;
    const [head, next] = this.pages.heads.filter(({ first, last }) => last > part.after && first <= part.through);
    const content = head && (await readPage(this.#db, this.#budget, head));
    const entries = content ? entriesOf(content).filter(({ key }) => contains(part, key)) : [];
    return { span: head && next ? { after: part.after, through: positionOf(head.last) } : part, entries };
  }

  /** Removes the oldest pages beyond the bounds. Their commits stay known, since nobody should send them again. */
  expire({ age, bytes }: Bounds, now: Millis): Promise<void> {
    const { pages } = this;
    const oldest = rfc3339(now - age);
    const young = pages.heads.findIndex(({ latest }) => latest >= oldest);
    const large = pages.bytes > bytes ? pages.surplus(AFTER_REMOVAL * bytes) : 0;
    const count = Math.max(young === -1 ? pages.heads.length : young, large);
    return this.#remove(count, (through) => including(this.known, { after: BEGINNING, through }));
  }

  /**
   * Drops the oldest pages to free `bytes` on a full disk, and returns whether there were any to drop. They become a
   * gap, which other managers can fill later.
   */
  async shrink(bytes: number): Promise<boolean> {
    const least = limits.history_kept_bytes / 2;
    if (this.pages.bytes <= least) return false;
    const count = this.pages.surplus(AFTER_REMOVAL * Math.max(least, this.pages.bytes - bytes));
    await this.#remove(count, (through) => since(this.known, through));
    return true;
  }

  async #remove(count: number, knownAfter: (through: string) => Span[]): Promise<void> {
    const last = this.pages.heads[count - 1];
    if (last) await this.pages.deleteOldest(count, [this.#setKnown(knownAfter(positionOf(last.last)))]);
  }

  /**
   * Sets `known`, and returns the database write that stores it. If that write fails, the history store loads the
   * partition again.
   */
  #setKnown(spans: Span[]): Write {
    this.known = spans;
    return [knownKey(this.#budget), spansCodec.encode({ spans })];
  }
}

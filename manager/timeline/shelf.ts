/**
 * The stored entries of one budget.
 *
 * Owns: its pages, and the spans of commits that they cover. Each write changes both together.
 * Never: stores an entry twice; lets a page reach across commits that it has not seen.
 */
import { rfc3339, type Clock, type Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { Turns } from '../../lib/turns.js';
import type { Budget, TimelineEntry } from '../../model/timeline/types.js';
import type { TimelineSpans } from '../../proto/gen/swarm/v1/TimelineSpans.js';
import { codec } from '../../proto/messages.js';
import type { HistoryDb, Write } from '../sealed-db.js';
import { BEGINNING, positionOf } from './keys.js';
import { entriesOf, fill, hasRoom, type Head, type Page } from './pages.js';
import { contains, including, missing, since, within, type Span } from './spans.js';

/** All entries of one budget in a span of commits. */
export interface Run {
  span: Span;
  entries: TimelineEntry[];
}

export interface Contents {
  /** In the order of their keys. */
  readonly heads: readonly Head[];
  readonly known: readonly Span[];
  readonly bytes: number;
}

export interface Bounds {
  age: Millis;
  bytes: number;
}

interface Options {
  db: HistoryDb;
  budget: Budget;
  bounds: Bounds;
  clock: Clock;
}

const headCodec = codec<Head, Head>('TimelinePageHead');
const spansCodec = codec<TimelineSpans, TimelineSpans>('TimelineSpans');

/** The keys, seals and head of a page. */
const PAGE_OVERHEAD_BYTES = 400;
const HEADS_AT_ONCE = 500;
/** Each removal makes LevelDB rewrite files, so it takes more than it must. */
const AFTER_REMOVAL = 0.95;

/** Its methods reject with HISTORY_UNAVAILABLE. */
export class Shelf {
  readonly budget: Budget;
  readonly #options: Options;
  readonly #turns = new Turns();
  /** Undefined until it is read from the disk. */
  #contents: Contents | undefined;

  constructor(options: Options) {
    this.#options = options;
    this.budget = options.budget;
  }

  /** Reports that the database has lost its content. */
  forget(): void {
    this.#contents = undefined;
  }

  contents(): Promise<Contents> {
    return this.#inTurn((contents) => Promise.resolve(contents));
  }

  /** Stores the parts of the run that it does not know yet. */
  async add({ span, entries }: Run): Promise<void> {
    // One page in each turn, so that readers and other writers get theirs.
    for (let isDone = false; !isDone;) {
      isDone = await this.#inTurn(async (contents) => {
        const [part] = missing(contents.known, span);
        if (part)
          await this.#addPage(contents, { span: part, entries: entries.filter(({ key }) => contains(part, key)) });
        return !part;
      });
    }
  }

  /** Returns the entries of a page. Returns none if it has been removed, or if `mentions` are given and it has none. */
  async entries({ first }: Head, mentions: readonly string[] = []): Promise<TimelineEntry[]> {
    const content = await this.#content(first);
    if (!content || (mentions.length > 0 && !mentions.some((text) => content.includes(text)))) return [];
    return entriesOf(content);
  }

  /** Returns the first part of `span` that it knows, with at most one page of entries. */
  firstRun(span: Span): Promise<Run | undefined> {
    return this.#inTurn(async ({ known, heads }) => {
      const [part] = within(known, span);
      if (!part) return undefined;
      const [head, next] = heads.filter(({ first, last }) => last > part.after && first <= part.through);
      const entries = head ? (await this.entries(head)).filter(({ key }) => contains(part, key)) : [];
      return { span: head && next ? { after: part.after, through: positionOf(head.last) } : part, entries };
    });
  }

  /** Removes the oldest pages beyond its bounds. Their commits stay known, since nobody should send them again. */
  expire(): Promise<void> {
    const { bounds, clock } = this.#options;
    return this.#inTurn(async (contents) => {
      const oldest = rfc3339(clock.now() - bounds.age);
      const young = contents.heads.findIndex(({ latest }) => latest >= oldest);
      const large = contents.bytes > bounds.bytes ? surplus(contents, AFTER_REMOVAL * bounds.bytes) : 0;
      const count = Math.max(young === -1 ? contents.heads.length : young, large);
      await this.#remove(contents, count, (through) => including(contents.known, { after: BEGINNING, through }));
    });
  }

  /**
   * Gives up the oldest pages for a disk that lacks `bytes`, and returns whether it had any to give. They become a gap,
   * which other managers can fill later.
   */
  shrink(bytes: number): Promise<boolean> {
    return this.#inTurn(async (contents) => {
      const least = limits.history_kept_bytes / 2;
      if (contents.bytes <= least) return false;
      const count = surplus(contents, AFTER_REMOVAL * Math.max(least, contents.bytes - bytes));
      await this.#remove(contents, count, (through) => since(contents.known, through));
      return true;
    });
  }

  /** Stores the beginning of a run, none of which is known. */
  async #addPage(contents: Contents, { span, entries }: Run): Promise<void> {
    const [first] = entries;
    if (!first) return this.#write({ ...contents, known: including(contents.known, span) }, []);
    const place = contents.heads.findLastIndex(({ last }) => last < first.key);
    const before = contents.heads[place];
    const isContinued =
      before &&
      hasRoom(before, first) &&
      missing(contents.known, { after: before.last, through: span.after }).length === 0;
    const old = isContinued ? await this.#page(before) : undefined;
    const { page, taken } = fill(old, entries);
    const stored = await this.#options.db.compress(page.content);
    const head = { ...page.head, stored_bytes: stored.length + PAGE_OVERHEAD_BYTES };
    const through = taken < entries.length ? positionOf(head.last) : span.through;
    const next = {
      heads: [...contents.heads.slice(0, old ? place : place + 1), head, ...contents.heads.slice(place + 1)],
      known: including(contents.known, { after: span.after, through }),
      bytes: contents.bytes - (old?.head.stored_bytes ?? 0) + head.stored_bytes,
    };
    await this.#write(next, [
      [this.#key('page', head.first), stored],
      [this.#key('head', head.first), headCodec.encode(head)],
    ]);
  }

  async #remove(contents: Contents, count: number, knownAfter: (through: string) => Span[]): Promise<void> {
    const removed = contents.heads.slice(0, count);
    const last = removed.at(-1);
    if (!last) return;
    const heads = contents.heads.slice(count);
    await this.#write(
      { heads, known: knownAfter(positionOf(last.last)), bytes: bytesOf(heads) },
      removed.flatMap(({ first }): Write[] => [[this.#key('page', first)], [this.#key('head', first)]]),
    );
    await this.#options.db.compact(this.#key('page', ''), this.#key('page', last.last));
  }

  async #write(next: Contents, writes: readonly Write[]): Promise<void> {
    // The database refuses only the calls that were made before its loss.
    if (!this.#contents) return;
    await this.#options.db.write([...writes, [this.#key('known', ''), spansCodec.encode({ spans: [...next.known] })]]);
    this.#contents = next;
  }

  #inTurn<Result>(work: (contents: Contents) => Promise<Result>): Promise<Result> {
    return this.#turns.take(async () => {
      try {
        return await work((this.#contents ??= await this.#load()));
      } catch (error) {
        this.forget(); // a write that has failed may be on the disk
        throw error;
      }
    });
  }

  async #load(): Promise<Contents> {
    const { db } = this.#options;
    const known = await db.get(this.#key('known', ''));
    const heads: Head[] = [];
    for (let more = true; more;) {
      const range = {
        gt: this.#key('head', heads.at(-1)?.first ?? ''),
        lt: this.#key('head', 'z'),
        limit: HEADS_AT_ONCE,
      };
      const records = await db.read(range);
      heads.push(...records.map(([, value]) => headCodec.decode(value)));
      more = records.length === HEADS_AT_ONCE;
    }
    return { heads, known: known ? spansCodec.decode(known).spans : [], bytes: bytesOf(heads) };
  }

  async #page(head: Head): Promise<Page | undefined> {
    const content = await this.#content(head.first);
    return content && { head, content };
  }

  async #content(first: string): Promise<Buffer | undefined> {
    const stored = await this.#options.db.get(this.#key('page', first));
    return stored && this.#options.db.decompress(stored);
  }

  #key(kind: 'page' | 'head' | 'known', first: string): string {
    return `${this.budget}/${kind}/${first}`;
  }
}

const bytesOf = (heads: readonly Head[]): number => heads.reduce((sum, { stored_bytes }) => sum + stored_bytes, 0);

/** Returns how many of the oldest pages must go so that at most `most` bytes stay. */
function surplus({ heads, bytes }: Contents, most: number): number {
  let left = bytes;
  return heads.findIndex(({ stored_bytes }) => (left -= stored_bytes) <= most) + 1;
}

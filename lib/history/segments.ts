/**
 * A history, such as the log of cluster events, is stored in LevelDB as a series of segments. A segment consists of a
 * small head record with its metadata, and of the records with its content.
 */
import type { HistoryDb, HistoryWrite } from './sealed-db.js';

/** How one series of segments is stored. */
export interface SegmentLayout<Head> {
  /**
   * The key of a head is `headPrefix` followed by the id. The keys of the content begin with `contentPrefix` and the
   * id.
   */
  headPrefix: string;
  contentPrefix: string;
  codec: { encode(head: Head): Uint8Array; decode(bytes: Uint8Array): Head };
  /** Ids sort as text, oldest first. They are stored unencrypted. */
  getId(head: Head): string;
  getBytes(head: Head): number;
  listContentKeys(head: Head): string[];
}

const HEAD_BATCH_SIZE = 500;

/** A series of segments that stays within a size limit by deleting the oldest. The heads are cached in memory. */
export class SegmentSeries<Head> {
  readonly #db: HistoryDb;
  readonly #layout: SegmentLayout<Head>;
  #heads: readonly Head[];

  private constructor(db: HistoryDb, layout: SegmentLayout<Head>, heads: readonly Head[]) {
    this.#db = db;
    this.#layout = layout;
    this.#heads = heads;
  }

  static async load<Head>(db: HistoryDb, layout: SegmentLayout<Head>): Promise<SegmentSeries<Head>> {
    const heads: Head[] = [];
    for await (const value of iterateValuesWithPrefix(db, layout.headPrefix, HEAD_BATCH_SIZE))
      heads.push(layout.codec.decode(value));
    return new SegmentSeries(db, layout, heads);
  }

  /** Oldest first. A change replaces the list instead of modifying it, so callers may keep the list. */
  get heads(): readonly Head[] {
    return this.#heads;
  }
  get bytes(): number {
    return this.#heads.reduce((sum, head) => sum + this.#layout.getBytes(head), 0);
  }

  /**
   * Adds a segment, or replaces the segment with the same id. `writes` contains its content, which is stored atomically
   * with the head.
   */
  put(head: Head, writes: readonly HistoryWrite[]): Promise<void> {
    return this.putAll([head], writes);
  }
  /** Like `put`, for several segments in one write. */
  async putAll(heads: readonly Head[], writes: readonly HistoryWrite[]): Promise<void> {
    const layout = this.#layout;
    const records = heads.map((head): HistoryWrite => [
      layout.headPrefix + layout.getId(head),
      layout.codec.encode(head),
    ]);
    await this.#db.write([...records, ...writes]);
    const all = [...this.#heads];
    for (const head of heads) {
      const id = layout.getId(head);
      const last = all.findLastIndex((other) => layout.getId(other) <= id);
      const before = all[last];
      const replaced = before && layout.getId(before) === id ? 1 : 0;
      all.splice(last + 1 - replaced, replaced, head);
    }
    this.#heads = all;
  }

  /** Returns how many of the oldest segments must be deleted so that at most `maxBytes` remain. */
  countExcessSegments(maxBytes: number): number {
    let remaining = this.bytes;
    return remaining <= maxBytes
      ? 0
      : this.#heads.findIndex((head) => (remaining -= this.#layout.getBytes(head)) <= maxBytes) + 1;
  }

  /** Deletes the oldest segments, applies `writes` in the same batch, and frees their space on the disk. */
  deleteOldest(count: number, writes: readonly HistoryWrite[] = []): Promise<void> {
    return this.delete(this.#heads.slice(0, count), writes);
  }
  /**
   * Like `deleteOldest`, for any segments, which must be sorted by id. A write with only a key deletes that key. To
   * free their space, LevelDB rewrites all content between the first and the last of them.
   */
  async delete(heads: readonly Head[], writes: readonly HistoryWrite[] = []): Promise<void> {
    const layout = this.#layout;
    const [first, last] = [heads[0], heads.at(-1)];
    if (!first || !last) return;
    const listKeys = (head: Head): string[] => [
      layout.headPrefix + layout.getId(head),
      ...layout.listContentKeys(head),
    ];
    await this.#db.write([...heads.flatMap(listKeys).map((key): HistoryWrite => [key]), ...writes]);
    const deleted = new Set(heads);
    this.#heads = this.#heads.filter((head) => !deleted.has(head));
    await this.#db.compact(layout.contentPrefix + layout.getId(first), `${layout.contentPrefix}${layout.getId(last)}~`);
  }
}

/**
 * Yields the values whose keys begin with `prefix`, in order. Decrypts at most `limit` values in one turn of the event
 * loop.
 */
export async function* iterateValuesWithPrefix(
  db: HistoryDb,
  prefix: string,
  limit: number,
): AsyncGenerator<Uint8Array> {
  for (let gt: string | undefined = prefix; gt !== undefined;) {
    const records = await db.read({ gt, lt: `${prefix}~`, limit });
    for (const [, value] of records) yield value;
    gt = records[limit - 1]?.[0];
  }
}

import type { HistoryDb, Write } from './sealed-db.js';

/** How one series of segments is stored. A segment is a small head, and records with its content. */
export interface Layout<Head> {
  /** The key of a head is `headPrefix` and the id. Those of the content begin with `contentPrefix` and the id. */
  headPrefix: string;
  contentPrefix: string;
  codec: { encode(head: Head): Uint8Array; decode(bytes: Uint8Array): Head };
  /** Ids sort as text, oldest first. They are not sealed. */
  idOf(head: Head): string;
  bytesOf(head: Head): number;
  contentKeysOf(head: Head): string[];
}

const HEADS_AT_ONCE = 500;

/**
 * A series of segments that stays within its bounds by deleting the oldest. It keeps their heads in memory, as a part of
 * the index of a HistoryStore.
 */
export class Segments<Head> {
  readonly #db: HistoryDb;
  readonly #layout: Layout<Head>;
  #heads: readonly Head[];

  private constructor(db: HistoryDb, layout: Layout<Head>, heads: readonly Head[]) {
    this.#db = db;
    this.#layout = layout;
    this.#heads = heads;
  }

  static async load<Head>(db: HistoryDb, layout: Layout<Head>): Promise<Segments<Head>> {
    const heads: Head[] = [];
    for await (const value of valuesUnder(db, layout.headPrefix, HEADS_AT_ONCE)) heads.push(layout.codec.decode(value));
    return new Segments(db, layout, heads);
  }

  /** Oldest first. A change replaces the list, so a reader may keep it. */
  get heads(): readonly Head[] {
    return this.#heads;
  }
  get bytes(): number {
    return this.#heads.reduce((sum, head) => sum + this.#layout.bytesOf(head), 0);
  }

  /** Adds a segment, or replaces the one with its id. `writes` has its content, and is stored together with the head. */
  async put(head: Head, writes: readonly Write[]): Promise<void> {
    const layout = this.#layout;
    const id = layout.idOf(head);
    await this.#db.write([[layout.headPrefix + id, layout.codec.encode(head)], ...writes]);
    const last = this.#heads.findLastIndex((other) => layout.idOf(other) <= id);
    const before = this.#heads[last];
    const replaced = before && layout.idOf(before) === id ? 1 : 0;
    this.#heads = this.#heads.toSpliced(last + 1 - replaced, replaced, head);
  }

  /** Returns how many of the oldest segments must go so that at most `most` bytes stay. */
  surplus(most: number): number {
    let left = this.bytes;
    return left <= most ? 0 : this.#heads.findIndex((head) => (left -= this.#layout.bytesOf(head)) <= most) + 1;
  }

  /** Deletes the oldest segments, together with `writes`, and frees their space on the disk. */
  async deleteOldest(count: number, writes: readonly Write[] = []): Promise<void> {
    const layout = this.#layout;
    const last = this.#heads[count - 1];
    if (!last) return;
    const keysOf = (head: Head): string[] => [layout.headPrefix + layout.idOf(head), ...layout.contentKeysOf(head)];
    const keys = this.#heads.slice(0, count).flatMap(keysOf);
    await this.#db.write([...keys.map((key): Write => [key]), ...writes]);
    this.#heads = this.#heads.slice(count);
    await this.#db.compact(layout.contentPrefix, `${layout.contentPrefix}${layout.idOf(last)}~`);
  }
}

/** Yields the values whose keys begin with `prefix`, in order. It opens `limit` of them in one turn of the event loop. */
export async function* valuesUnder(db: HistoryDb, prefix: string, limit: number): AsyncGenerator<Uint8Array> {
  for (let gt: string | undefined = prefix; gt !== undefined;) {
    const records = await db.read({ gt, lt: `${prefix}~`, limit });
    for (const [, value] of records) yield value;
    gt = records[limit - 1]?.[0];
  }
}

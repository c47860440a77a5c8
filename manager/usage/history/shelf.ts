/**
 * The stored blocks of one tier.
 *
 * A block is a summary, a list of its names, and pages with the chunks of 32 names each. So a reader of one service
 * opens one page of it, and no name is in a key, which is not sealed.
 */
import { MINUTE, type Millis } from '../../../lib/clock.js';
import type { StoredUsageBlock } from '../../../proto/gen/swarm/v1/StoredUsageBlock.js';
import type { UsageBlock } from '../../../proto/gen/swarm/v1/UsageBlock.js';
import type { UsagePlace } from '../../../proto/gen/swarm/v1/UsagePlace.js';
import { codec } from '../../../proto/messages.js';
import type { HistoryDb, Write } from '../../sealed-db.js';
import { Block, codesOf, namesIn, type Names, type Tier } from './block.js';
import { WIDTH } from './point.js';

const CHUNKS_A_PAGE = 32;

export const blockCodec = codec<Partial<UsageBlock>, UsageBlock>('UsageBlock');
const summaryCodec = codec<StoredUsageBlock, StoredUsageBlock>('StoredUsageBlock');

/** A time as a part of a key, which sorts as text. */
export const timeKey = (at: Millis): string => String(at / MINUTE).padStart(10, '0');

/** Its methods reject with HISTORY_UNAVAILABLE. After that, load it again. */
export class Shelf {
  readonly tier: Tier;
  readonly #db: HistoryDb;
  readonly #summaries = new Map<Millis, StoredUsageBlock>();
  /** Earlier blocks found no room. */
  #floor: Millis = 0;

  private constructor(db: HistoryDb, tier: Tier) {
    this.#db = db;
    this.tier = tier;
  }

  static async load(db: HistoryDb, tier: Tier): Promise<Shelf> {
    const shelf = new Shelf(db, tier);
    const prefix = shelf.#summaryKey();
    for (const [, value] of await db.read({ gt: prefix, lt: `${prefix}~`, limit: Infinity })) {
      const summary = summaryCodec.decode(value);
      if (summary.place) shelf.#summaries.set(summary.place.start, summary);
    }
    return shelf;
  }

  /** Oldest first. */
  get places(): UsagePlace[] {
    return [...this.#summaries.values()].flatMap(({ place }) => place ?? []).sort((a, b) => a.start - b.start);
  }
  get bytes(): number {
    return [...this.#summaries.values()].reduce((sum, { bytes }) => sum + bytes, 0);
  }
  placeAt(start: Millis): UsagePlace | undefined {
    return this.#summaries.get(start)?.place ?? undefined;
  }
  /** Whether a block would be kept. */
  hasRoomFor(start: Millis): boolean {
    return start >= this.#floor && this.places.filter((place) => place.start > start).length < this.tier.blocks;
  }

  async names(start: Millis): Promise<Names> {
    const value = this.#summaries.has(start) && (await this.#db.get(this.#contentKey(start, 'names')));
    return value ? namesIn(blockCodec.decode(value)) : { keys: [], stacks: [] };
  }

  /** Returns an empty block if none is stored. */
  async read(start: Millis, isWanted: (key: string) => boolean = () => true): Promise<Block> {
    const block = new Block(this.placeAt(start) ?? Block.around(start, this.tier));
    const { keys, stacks } = await this.names(start);
    const size = block.steps * WIDTH;
    for (let first = 0; first < keys.length; first += CHUNKS_A_PAGE) {
      const inPage = keys.slice(first, first + CHUNKS_A_PAGE);
      const page = inPage.some(isWanted) && (await this.#db.get(this.#contentKey(start, first / CHUNKS_A_PAGE)));
      if (!page) continue;
      const all = codesOf(page);
      inPage.forEach((key, i) => {
        const points = all.subarray(i * size, (i + 1) * size);
        if (isWanted(key)) block.chunks.set(key, { stack: stacks[first + i] ?? '', points });
      });
    }
    return block;
  }

  /** Merges a block of this tier's step into the stored one around it, and returns the result. */
  async merge(part: Block): Promise<Block> {
    const block = await (await this.read(Block.around(part.start, this.tier).start)).merge(part);
    const { place, keys, stacks, points } = block.toMessage();
    const names = blockCodec.encode({ keys, stacks });
    const pageBytes = CHUNKS_A_PAGE * block.steps * WIDTH * 2;
    const summary = { place, pages: Math.ceil(points.length / pageBytes), bytes: names.length + points.length };
    await this.#db.write([
      [this.#summaryKey(block.start), summaryCodec.encode(summary)],
      [this.#contentKey(block.start, 'names'), names],
      ...Array.from({ length: summary.pages }, (_, page): Write => {
        return [this.#contentKey(block.start, page), points.subarray(page * pageBytes, (page + 1) * pageBytes)];
      }),
    ]);
    this.#summaries.set(block.start, summary);
    return block;
  }

  /** Deletes the oldest blocks that are beyond the tier's number, or beyond `bytes`. The newest one stays. */
  async trim(bytes: number): Promise<void> {
    const deletions: Write[] = [];
    const starts = this.places.map(({ start }) => start);
    for (const start of starts.slice(0, -1)) {
      const isTooLarge = this.bytes > bytes;
      if (!isTooLarge && this.#summaries.size <= this.tier.blocks) break;
      if (isTooLarge) this.#floor = start + this.tier.span;
      deletions.push([this.#summaryKey(start)], [this.#contentKey(start, 'names')]);
      const pages = this.#summaries.get(start)?.pages ?? 0;
      for (let page = 0; page < pages; page++) deletions.push([this.#contentKey(start, page)]);
      this.#summaries.delete(start);
    }
    if (deletions.length === 0) return;
    await this.#db.write(deletions);
    await this.#db.compact(this.#contentKey(0, ''), this.#contentKey(this.places[0]?.start ?? 0, ''));
  }

  #summaryKey(start?: Millis): string {
    return `summary/${this.tier.step / MINUTE}/${start === undefined ? '' : timeKey(start)}`;
  }
  #contentKey(start: Millis, part: string | number): string {
    return `block/${this.tier.step / MINUTE}/${timeKey(start)}/${part}`;
  }
}

/**
 * Stores the blocks of one tier (resolution) of the usage history. A block holds the points of all series in a time
 * range.
 *
 * It is stored as a summary, a list of its series' names, and pages with the points of 32 series each. So a reader of
 * one service decrypts one page of the block, and no name is in a database key, which is not encrypted.
 */
import { MINUTE, type Millis } from '../../../../lib/clock.js';
import type { HistoryDb, Write } from '../../../../lib/history/sealed-db.js';
import { Segments } from '../../../../lib/history/segments.js';
import type { StoredUsageBlock } from '../../../../proto/gen/swarm/v1/StoredUsageBlock.js';
import type { UsageBlock } from '../../../../proto/gen/swarm/v1/UsageBlock.js';
import type { UsagePlace } from '../../../../proto/gen/swarm/v1/UsagePlace.js';
import { codec } from '../../../../proto/messages.js';
import { Block, codesOf, namesIn, type Names, type Tier } from './block.js';
import { WIDTH } from './point.js';

const CHUNKS_A_PAGE = 32;

export const blockCodec = codec<Partial<UsageBlock>, UsageBlock>('UsageBlock');
const summaryCodec = codec<StoredUsageBlock, StoredUsageBlock>('StoredUsageBlock');

/** A time as a part of a key, which sorts as text. */
export const timeKey = (at: Millis): string => String(at / MINUTE).padStart(10, '0');

const startOf = ({ place }: StoredUsageBlock): Millis => place?.start ?? 0;
const contentPrefix = ({ step }: Tier): string => `block/${step / MINUTE}/`;
const contentKey = (tier: Tier, start: Millis, part: 'names' | number): string =>
  `${contentPrefix(tier)}${timeKey(start)}/${part}`;

export class TierStore {
  readonly tier: Tier;
  readonly #db: HistoryDb;
  readonly #blocks: Segments<StoredUsageBlock>;
  /** Blocks before this time were deleted for lack of space. */
  #floor: Millis = 0;

  private constructor(db: HistoryDb, tier: Tier, blocks: Segments<StoredUsageBlock>) {
    this.#db = db;
    this.tier = tier;
    this.#blocks = blocks;
  }

  static async load(db: HistoryDb, tier: Tier): Promise<TierStore> {
    const blocks = await Segments.load<StoredUsageBlock>(db, {
      headPrefix: `summary/${tier.step / MINUTE}/`,
      contentPrefix: contentPrefix(tier),
      codec: summaryCodec,
      idOf: (summary) => timeKey(startOf(summary)),
      bytesOf: ({ bytes }) => bytes,
      contentKeysOf: (summary) =>
        ['names' as const, ...Array(summary.pages).keys()].map((part) => contentKey(tier, startOf(summary), part)),
    });
    return new TierStore(db, tier, blocks);
  }

  /** The time ranges of the blocks, oldest first. */
  get places(): UsagePlace[] {
    return this.#blocks.heads.flatMap(({ place }) => place ?? []);
  }
  get bytes(): number {
    return this.#blocks.bytes;
  }
  placeAt(start: Millis): UsagePlace | undefined {
    return this.#blocks.heads.find(({ place }) => place?.start === start)?.place ?? undefined;
  }
  /** Whether a block with this start would be kept. */
  hasRoomFor(start: Millis): boolean {
    return start >= this.#floor && this.places.filter((place) => place.start > start).length < this.tier.blocks;
  }

  async names(start: Millis): Promise<Names> {
    const value = this.placeAt(start) && (await this.#db.get(contentKey(this.tier, start, 'names')));
    return value ? namesIn(blockCodec.decode(value)) : { keys: [], stacks: [] };
  }

  /** Returns an empty block if none is stored. */
  async read(start: Millis, isWanted: (key: string) => boolean = () => true): Promise<Block> {
    const block = new Block(this.placeAt(start) ?? Block.around(start, this.tier));
    const { keys, stacks } = await this.names(start);
    const size = block.steps * WIDTH;
    for (let first = 0; first < keys.length; first += CHUNKS_A_PAGE) {
      const inPage = keys.slice(first, first + CHUNKS_A_PAGE);
      const page = inPage.some(isWanted) && (await this.#db.get(contentKey(this.tier, start, first / CHUNKS_A_PAGE)));
      if (!page) continue;
      const all = codesOf(page);
      inPage.forEach((key, i) => {
        const points = all.subarray(i * size, (i + 1) * size);
        if (isWanted(key)) block.chunks.set(key, { stack: stacks[first + i] ?? '', points });
      });
    }
    return block;
  }

  /** Merges a block of this tier's step into the stored block that contains it, and returns the result. */
  async merge(part: Block): Promise<Block> {
    const block = await (await this.read(Block.around(part.start, this.tier).start)).merge(part);
    const { place, keys, stacks, points } = block.toMessage();
    const names = blockCodec.encode({ keys, stacks });
    const pageBytes = CHUNKS_A_PAGE * block.steps * WIDTH * 2;
    const summary = { place, pages: Math.ceil(points.length / pageBytes), bytes: names.length + points.length };
    await this.#blocks.put(summary, [
      [contentKey(this.tier, block.start, 'names'), names],
      ...Array.from({ length: summary.pages }, (_, page): Write => {
        return [contentKey(this.tier, block.start, page), points.subarray(page * pageBytes, (page + 1) * pageBytes)];
      }),
    ]);
    return block;
  }

  /** Deletes the oldest blocks that are beyond the tier's number, or beyond `bytes`. The newest one stays. */
  async trim(bytes: number): Promise<void> {
    const { heads } = this.#blocks;
    const tooLarge = Math.min(this.#blocks.surplus(bytes), heads.length - 1);
    const last = heads[tooLarge - 1];
    if (last) this.#floor = startOf(last) + this.tier.span;
    await this.#blocks.deleteOldest(Math.max(tooLarge, heads.length - this.tier.blocks));
  }
}

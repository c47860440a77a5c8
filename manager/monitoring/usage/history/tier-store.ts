/**
 * Stores the history of resource usage at one time resolution, which is called a tier. The tier's `step` is the time
 * between two data points.
 *
 * The history is divided into blocks. A block holds the points of all time series (one for each node and service) in
 * one time range, which the field `place` describes. A chunk is the part of a block that belongs to one series.
 *
 * A block is stored as a summary, a list of the names of its series, and pages of 32 chunks each. So reading one
 * service decrypts only one page, and no name appears in a database key, since keys are not encrypted.
 */
import { MINUTE, type Millis } from '../../../../lib/clock.js';
import type { HistoryDb, HistoryWrite } from '../../../../lib/history/sealed-db.js';
import { SegmentSeries } from '../../../../lib/history/segments.js';
import type { StoredUsageBlock } from '../../../../proto/gen/swarm/v1/StoredUsageBlock.js';
import type { UsageBlock } from '../../../../proto/gen/swarm/v1/UsageBlock.js';
import type { UsagePlace } from '../../../../proto/gen/swarm/v1/UsagePlace.js';
import { getCodec } from '../../../../proto/messages.js';
import { UsagePointBlock, toUint16Array, parseSeriesNames, type SeriesNames, type UsageTier } from './block.js';
import { POINT_WIDTH } from './point.js';

const CHUNKS_PER_PAGE = 32;

export const blockCodec = getCodec<Partial<UsageBlock>, UsageBlock>('UsageBlock');
const summaryCodec = getCodec<StoredUsageBlock, StoredUsageBlock>('StoredUsageBlock');

/** A time as a part of a key, which sorts as text. */
export const toTimeKey = (at: Millis): string => String(at / MINUTE).padStart(10, '0');

const getStart = ({ place }: StoredUsageBlock): Millis => place?.start ?? 0;
const getContentPrefix = ({ step }: UsageTier): string => `block/${step / MINUTE}/`;
const getContentKey = (tier: UsageTier, start: Millis, part: 'names' | number): string =>
  `${getContentPrefix(tier)}${toTimeKey(start)}/${part}`;

export class TierStore {
  readonly tier: UsageTier;
  readonly #db: HistoryDb;
  /** The stored blocks. `SegmentSeries` calls a block a "segment", and its summary a "head". */
  readonly #blocks: SegmentSeries<StoredUsageBlock>;
  /** Blocks before this time were deleted for lack of space. */
  #retainedFrom: Millis = 0;

  private constructor(db: HistoryDb, tier: UsageTier, blocks: SegmentSeries<StoredUsageBlock>) {
    this.#db = db;
    this.tier = tier;
    this.#blocks = blocks;
  }

  static async load(db: HistoryDb, tier: UsageTier): Promise<TierStore> {
    const blocks = await SegmentSeries.load<StoredUsageBlock>(db, {
      headPrefix: `summary/${tier.step / MINUTE}/`,
      contentPrefix: getContentPrefix(tier),
      codec: summaryCodec,
      getId: (summary) => toTimeKey(getStart(summary)),
      getBytes: ({ bytes }) => bytes,
      listContentKeys: (summary) =>
        ['names' as const, ...Array(summary.pages).keys()].map((part) => getContentKey(tier, getStart(summary), part)),
    });
    return new TierStore(db, tier, blocks);
  }

  /** The time ranges of the blocks, oldest first. */
  get ranges(): UsagePlace[] {
    return this.#blocks.heads.flatMap(({ place }) => place ?? []);
  }
  get bytes(): number {
    return this.#blocks.bytes;
  }
  findRange(start: Millis): UsagePlace | undefined {
    return this.#blocks.heads.find(({ place }) => place?.start === start)?.place ?? undefined;
  }
  /** Whether a block with this start would be kept. */
  wouldRetain(start: Millis): boolean {
    return (
      start >= this.#retainedFrom && this.ranges.filter((place) => place.start > start).length < this.tier.blocksMax
    );
  }

  async readNames(start: Millis): Promise<SeriesNames> {
    const value = this.findRange(start) && (await this.#db.get(getContentKey(this.tier, start, 'names')));
    return value ? parseSeriesNames(blockCodec.decode(value)) : { keys: [], stacks: [] };
  }

  /**
   * Reads the wanted series of a block. A point consists of POINT_WIDTH 16-bit numbers. Returns an empty block if none
   * is stored.
   */
  async read(start: Millis, isWanted: (key: string) => boolean = () => true): Promise<UsagePointBlock> {
    const block = new UsagePointBlock(this.findRange(start) ?? UsagePointBlock.createEmpty(start, this.tier));
    const { keys, stacks } = await this.readNames(start);
    const size = block.steps * POINT_WIDTH;
    for (let first = 0; first < keys.length; first += CHUNKS_PER_PAGE) {
      const inPage = keys.slice(first, first + CHUNKS_PER_PAGE);
      const page =
        inPage.some(isWanted) && (await this.#db.get(getContentKey(this.tier, start, first / CHUNKS_PER_PAGE)));
      if (!page) continue;
      const all = toUint16Array(page);
      inPage.forEach((key, i) => {
        const points = all.subarray(i * size, (i + 1) * size);
        if (isWanted(key)) block.chunks.set(key, { stack: stacks[first + i] ?? '', points });
      });
    }
    return block;
  }

  /** Merges a block of this tier's step into the stored block that contains it, and returns the result. */
  async merge(part: UsagePointBlock): Promise<UsagePointBlock> {
    const block = await (await this.read(UsagePointBlock.createEmpty(part.start, this.tier).start)).merge(part);
    const { place, keys, stacks, points } = block.toMessage();
    const names = blockCodec.encode({ keys, stacks });
    const pageBytes = CHUNKS_PER_PAGE * block.steps * POINT_WIDTH * 2;
    const summary = { place, pages: Math.ceil(points.length / pageBytes), bytes: names.length + points.length };
    await this.#blocks.put(summary, [
      [getContentKey(this.tier, block.start, 'names'), names],
      ...Array.from({ length: summary.pages }, (_, page): HistoryWrite => {
        return [getContentKey(this.tier, block.start, page), points.subarray(page * pageBytes, (page + 1) * pageBytes)];
      }),
    ]);
    return block;
  }

  /**
   * Deletes the oldest blocks until at most `tier.blocksMax` remain, and they take at most `bytes`. The newest block
   * stays. `tier.span` is the length of a block's time range.
   */
  async trim(bytes: number): Promise<void> {
    const { heads } = this.#blocks;
    const surplusCount = Math.min(this.#blocks.countExcessSegments(bytes), heads.length - 1);
    const last = heads[surplusCount - 1];
    if (last) this.#retainedFrom = getStart(last) + this.tier.span;
    await this.#blocks.deleteOldest(Math.max(surplusCount, heads.length - this.tier.blocksMax));
  }
}

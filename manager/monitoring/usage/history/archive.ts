/**
 * Stores the history of resource usage on this manager's disk, as a small time-series database.
 *
 * The data is kept in blocks, in two tiers: a fine block is an hour in steps of a minute, and a coarse block is a day
 * in steps of half an hour. Each new minute is first appended to a journal. When a minute of another hour arrives, the
 * journal is flushed into the blocks of both tiers. Reads include the journal.
 *
 * A tier's `span` is the length of its blocks. A `UsagePlace` is a block's time range, and its `covered` says how many
 * minutes of each step have data.
 */
import { MINUTE, type Millis } from '../../../../lib/clock.js';
import type { HistoryDb, OpenHistoryDb } from '../../../../lib/history/sealed-db.js';
import { iterateValuesWithPrefix } from '../../../../lib/history/segments.js';
import { HistoryStore } from '../../../../lib/history/store.js';
import { limits } from '../../../../lib/limits.js';
import type { UsageBlock } from '../../../../proto/gen/swarm/v1/UsageBlock.js';
import type { UsagePlace } from '../../../../proto/gen/swarm/v1/UsagePlace.js';
import {
  UsagePointBlock,
  COARSE_TIER,
  mergeCoverage,
  FINE_TIER,
  parseSeriesNames,
  downsampleRange,
  roundDown,
  type SeriesNames,
  type UsageTier,
} from './block.js';
import { blockCodec, TierStore, toTimeKey } from './tier-store.js';

export const ONE_MINUTE = { step: MINUTE, span: MINUTE };

const JOURNAL_PREFIX = 'journal/';
/** The number of journal records that are decrypted in one turn of the event loop. */
const READ_BATCH_SIZE = 5;

interface ArchiveIndex {
  fine: TierStore;
  coarse: TierStore;
  /** The hour of the journal, and the minutes that it covers. This block holds no data. */
  journal: UsagePointBlock | undefined;
}

/**
 * The methods run one after the other, and reject with HISTORY_UNAVAILABLE if the database cannot be used. `onLost` is
 * called if the database's content is lost.
 */
export class UsageArchive {
  readonly #store: HistoryStore<ArchiveIndex>;

  constructor(openDb: OpenHistoryDb, onLost: () => void) {
    this.#store = new HistoryStore({ openDb, onLost, load: (db) => this.#load(db) });
  }

  /** Stores a block of one minute, unless that minute is stored already. */
  addMinute(minute: UsagePointBlock): Promise<void> {
    return this.#store.use(async (index) => {
      const hour = UsagePointBlock.createEmpty(minute.start, FINE_TIER);
      if (getRange(index, FINE_TIER, hour.start).covered[(minute.start - hour.start) / MINUTE]) return;
      if (index.journal?.start !== hour.start) await this.#flushJournal(index);
      await this.#trim(index);
      await this.#store.db.write([[JOURNAL_PREFIX + toTimeKey(minute.start), blockCodec.encode(minute.toMessage())]]);
      mergeCoverage((index.journal ??= hour), minute);
    });
  }

  /** Merges a whole block of a tier, from another manager. */
  addBlock(tier: UsageTier, block: UsagePointBlock): Promise<void> {
    return this.#store.use(async (index) => {
      await (tier === FINE_TIER ? mergeHour(index, block) : index.coarse.merge(block));
      await this.#trim(index);
    });
  }

  /** Whether another manager's block has minutes that this archive lacks and would keep. */
  needsBlock(tier: UsageTier, { start, covered }: UsagePlace): Promise<boolean> {
    return this.#store.use((index) => {
      const localCovered = getRange(index, tier, start).covered;
      return (
        getTierStore(index, tier).wouldRetain(start) &&
        covered.some((minutes, i) => minutes > (localCovered[i] ?? Infinity))
      );
    });
  }

  /** Returns the time ranges of a tier's blocks, oldest first. */
  listRanges(tier: UsageTier): Promise<UsagePlace[]> {
    return this.#store.use((index) => {
      const starts = new Set(getTierStore(index, tier).ranges.map(({ start }) => start));
      if (index.journal) starts.add(roundDown(index.journal.start, tier.span));
      return [...starts].sort((a, b) => a - b).map((start) => getRange(index, tier, start));
    });
  }

  /** Returns the series keys in a block of the coarse tier, each with its stack. */
  readNames(start: Millis): Promise<Map<string, string>> {
    return this.#store.use(async ({ coarse, journal }) => {
      const names = new Map<string, string>();
      const addNames = ({ keys, stacks }: SeriesNames): void =>
        keys.forEach((key, i) => names.set(key, stacks[i] ?? ''));
      addNames(await coarse.readNames(start));
      if (journal && roundDown(journal.start, COARSE_TIER.span) === start)
        for await (const minute of this.#readJournal()) addNames(parseSeriesNames(minute));
      return names;
    });
  }

  /** Returns a block with the series whose keys pass `isWanted`. */
  read(tier: UsageTier, start: Millis, isWanted?: (key: string) => boolean): Promise<UsagePointBlock> {
    return this.#store.use(async (index) => {
      const { fine, journal } = index;
      const block = await getTierStore(index, tier).read(start, isWanted);
      if (!journal || roundDown(journal.start, tier.span) !== start) return block;
      if (tier === FINE_TIER) return this.#withJournal(block, isWanted);
      const hour = await this.#withJournal(await fine.read(journal.start, isWanted), isWanted);
      return block.merge(await hour.downsample(tier.step));
    });
  }

  close(): Promise<void> {
    return this.#store.db.close();
  }

  async #load(db: HistoryDb): Promise<ArchiveIndex> {
    let journal: UsagePointBlock | undefined;
    for await (const { place } of this.#readJournal())
      if (place) mergeCoverage((journal ??= UsagePointBlock.createEmpty(place.start, FINE_TIER)), place);
    return { fine: await TierStore.load(db, FINE_TIER), coarse: await TierStore.load(db, COARSE_TIER), journal };
  }

  async *#readJournal(): AsyncGenerator<UsageBlock> {
    for await (const value of iterateValuesWithPrefix(this.#store.db, JOURNAL_PREFIX, READ_BATCH_SIZE))
      yield blockCodec.decode(value);
  }

  async #withJournal(hour: UsagePointBlock, isWanted?: (key: string) => boolean): Promise<UsagePointBlock> {
    for await (const minute of this.#readJournal())
      await hour.merge(UsagePointBlock.fromMessage(minute, ONE_MINUTE), isWanted);
    return hour;
  }

  /** Idempotent, so it is safe to repeat after a crash in the middle. */
  async #flushJournal(index: ArchiveIndex): Promise<void> {
    if (!index.journal) return;
    const { start, covered } = index.journal;
    await mergeHour(index, await this.#withJournal(UsagePointBlock.createEmpty(start, FINE_TIER)));
    await this.#store.db.write(Array.from(covered, (_, i) => [JOURNAL_PREFIX + toTimeKey(start + i * MINUTE)]));
    index.journal = undefined;
  }

  /**
   * Trims both tiers to their size limits. If the disk is nearly full (`room()` is negative), both also shrink by the
   * same fraction.
   */
  async #trim({ fine, coarse }: ArchiveIndex): Promise<void> {
    const [stored, spareBytes] = [fine.bytes + coarse.bytes, this.#store.db.room()];
    const keptFraction =
      spareBytes < 0 && stored > 0 ? Math.max(stored + spareBytes, limits.history_kept_bytes) / stored : undefined;
    for (const tierStore of [fine, coarse])
      await tierStore.trim(
        Math.min(tierStore.tier.bytesMax, keptFraction === undefined ? Infinity : tierStore.bytes * keptFraction),
      );
  }
}

const getTierStore = ({ fine, coarse }: ArchiveIndex, tier: UsageTier): TierStore =>
  tier === FINE_TIER ? fine : coarse;

async function mergeHour({ fine, coarse }: ArchiveIndex, hour: UsagePointBlock): Promise<void> {
  const merged = await fine.merge(hour);
  await coarse.merge(await merged.downsample(COARSE_TIER.step));
}

/** Returns a block's time range and coverage, including the minutes in the journal. */
function getRange(index: ArchiveIndex, tier: UsageTier, start: Millis): UsagePlace {
  const range = new UsagePointBlock(
    getTierStore(index, tier).findRange(start) ?? UsagePointBlock.createEmpty(start, tier),
  );
  const { journal } = index;
  if (journal && roundDown(journal.start, tier.span) === start)
    mergeCoverage(
      range,
      tier === FINE_TIER ? journal : downsampleRange(getRange(index, FINE_TIER, journal.start), tier.step),
    );
  return range;
}

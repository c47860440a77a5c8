/**
 * The history of resource usage on this manager's disk.
 *
 * It has two tiers of blocks (fine: an hour in steps of a minute; coarse: a day in steps of half an hour), and a
 * journal. Each new minute is one record of the journal. When a minute of another hour arrives, the journal is flushed
 * into the blocks of both tiers. Readers see the journal as if it had been flushed already. A `UsagePlace` is a block's
 * time range, with how many minutes of each step it covers.
 */
import { MINUTE, type Millis } from '../../../../lib/clock.js';
import type { HistoryDb, OpenDb } from '../../../../lib/history/sealed-db.js';
import { valuesUnder } from '../../../../lib/history/segments.js';
import { HistoryStore } from '../../../../lib/history/store.js';
import { limits } from '../../../../lib/limits.js';
import type { UsageBlock } from '../../../../proto/gen/swarm/v1/UsageBlock.js';
import type { UsagePlace } from '../../../../proto/gen/swarm/v1/UsagePlace.js';
import { Block, COARSE, cover, FINE, namesIn, placeInStepsOf, roundDown, type Names, type Tier } from './block.js';
import { blockCodec, TierStore, timeKey } from './tier-store.js';

export const ONE_MINUTE = { step: MINUTE, span: MINUTE };

const JOURNAL = 'journal/';
/** The number of journal records that are decrypted in one turn of the event loop. */
const READ_AT_ONCE = 5;

interface Index {
  fine: TierStore;
  coarse: TierStore;
  /** The hour of the journal, and the minutes that it covers. This block holds no data. */
  journal: Block | undefined;
}

/** The methods run one after the other, and reject with HISTORY_UNAVAILABLE. */
export class Archive {
  readonly #store: HistoryStore<Index>;

  constructor(openDb: OpenDb, onLost: () => void) {
    this.#store = new HistoryStore({ openDb, onLost, load: (db) => this.#load(db) });
  }

  /** Stores a block of one minute, unless that minute is stored already. */
  addMinute(minute: Block): Promise<void> {
    return this.#store.use(async (index) => {
      const hour = Block.around(minute.start, FINE);
      if (placeOf(index, FINE, hour.start).covered[(minute.start - hour.start) / MINUTE]) return;
      if (index.journal?.start !== hour.start) await this.#emptyJournal(index);
      await this.#trim(index);
      await this.#store.db.write([[JOURNAL + timeKey(minute.start), blockCodec.encode(minute.toMessage())]]);
      cover((index.journal ??= hour), minute);
    });
  }

  /** Merges a whole block of a tier, from another manager. */
  addBlock(tier: Tier, block: Block): Promise<void> {
    return this.#store.use(async (index) => {
      await (tier === FINE ? mergeHour(index, block) : index.coarse.merge(block));
      await this.#trim(index);
    });
  }

  /** Whether another manager's block has minutes that this archive lacks and would keep. */
  wants(tier: Tier, { start, covered }: UsagePlace): Promise<boolean> {
    return this.#store.use((index) => {
      const own = placeOf(index, tier, start).covered;
      return storeOf(index, tier).hasRoomFor(start) && covered.some((minutes, i) => minutes > (own[i] ?? Infinity));
    });
  }

  /** Returns the time ranges of a tier's blocks, oldest first. */
  places(tier: Tier): Promise<UsagePlace[]> {
    return this.#store.use((index) => {
      const starts = new Set(storeOf(index, tier).places.map(({ start }) => start));
      if (index.journal) starts.add(roundDown(index.journal.start, tier.span));
      return [...starts].sort((a, b) => a - b).map((start) => placeOf(index, tier, start));
    });
  }

  /** Returns the series keys in a block of the coarse tier, each with its stack. */
  names(start: Millis): Promise<Map<string, string>> {
    return this.#store.use(async ({ coarse, journal }) => {
      const names = new Map<string, string>();
      const note = ({ keys, stacks }: Names): void => keys.forEach((key, i) => names.set(key, stacks[i] ?? ''));
      note(await coarse.names(start));
      if (journal && roundDown(journal.start, COARSE.span) === start)
        for await (const minute of this.#journal()) note(namesIn(minute));
      return names;
    });
  }

  /** Returns a block with the series whose keys pass `isWanted`. */
  read(tier: Tier, start: Millis, isWanted?: (key: string) => boolean): Promise<Block> {
    return this.#store.use(async (index) => {
      const { fine, journal } = index;
      const block = await storeOf(index, tier).read(start, isWanted);
      if (!journal || roundDown(journal.start, tier.span) !== start) return block;
      if (tier === FINE) return this.#withJournal(block, isWanted);
      const hour = await this.#withJournal(await fine.read(journal.start, isWanted), isWanted);
      return block.merge(await hour.inStepsOf(tier.step));
    });
  }

  close(): Promise<void> {
    return this.#store.db.close();
  }

  async #load(db: HistoryDb): Promise<Index> {
    let journal: Block | undefined;
    for await (const { place } of this.#journal())
      if (place) cover((journal ??= Block.around(place.start, FINE)), place);
    return { fine: await TierStore.load(db, FINE), coarse: await TierStore.load(db, COARSE), journal };
  }

  async *#journal(): AsyncGenerator<UsageBlock> {
    for await (const value of valuesUnder(this.#store.db, JOURNAL, READ_AT_ONCE)) yield blockCodec.decode(value);
  }

  async #withJournal(hour: Block, isWanted?: (key: string) => boolean): Promise<Block> {
    for await (const minute of this.#journal()) await hour.merge(Block.from(minute, ONE_MINUTE), isWanted);
    return hour;
  }

  /** Idempotent, so it is safe to repeat after a crash in the middle. */
  async #emptyJournal(index: Index): Promise<void> {
    if (!index.journal) return;
    const { start, covered } = index.journal;
    await mergeHour(index, await this.#withJournal(Block.around(start, FINE)));
    await this.#store.db.write(Array.from(covered, (_, i) => [JOURNAL + timeKey(start + i * MINUTE)]));
    index.journal = undefined;
  }

  /** On a disk that is nearly full, both tiers shrink by the same share. */
  async #trim({ fine, coarse }: Index): Promise<void> {
    const [stored, room] = [fine.bytes + coarse.bytes, this.#store.db.room()];
    const share = room < 0 && stored > 0 ? Math.max(stored + room, limits.history_kept_bytes) / stored : undefined;
    for (const each of [fine, coarse])
      await each.trim(Math.min(each.tier.bytes, share === undefined ? Infinity : each.bytes * share));
  }
}

const storeOf = ({ fine, coarse }: Index, tier: Tier): TierStore => (tier === FINE ? fine : coarse);

async function mergeHour({ fine, coarse }: Index, hour: Block): Promise<void> {
  const whole = await fine.merge(hour);
  await coarse.merge(await whole.inStepsOf(COARSE.step));
}

/** Returns a block's time range and coverage, including the minutes in the journal. */
function placeOf(index: Index, tier: Tier, start: Millis): UsagePlace {
  const place = new Block(storeOf(index, tier).placeAt(start) ?? Block.around(start, tier));
  const { journal } = index;
  if (journal && roundDown(journal.start, tier.span) === start)
    cover(place, tier === FINE ? journal : placeInStepsOf(placeOf(index, FINE, journal.start), tier.step));
  return place;
}

/**
 * The resource history on this manager's disk.
 *
 * Owns: a sealed database with two shelves and a journal. A minute is one record of the journal. When one of another
 * hour arrives, the journal moves into the blocks of both shelves. Readers see it as if it had moved already.
 */
import { MINUTE, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { Turns } from '../../../lib/turns.js';
import type { UsageBlock } from '../../../proto/gen/swarm/v1/UsageBlock.js';
import type { UsagePlace } from '../../../proto/gen/swarm/v1/UsagePlace.js';
import type { HistoryDb, OpenDb } from '../../sealed-db.js';
import { Block, COARSE, cover, FINE, namesIn, placeInStepsOf, roundDown, type Names, type Tier } from './block.js';
import { blockCodec, Shelf, timeKey } from './shelf.js';

export const ONE_MINUTE = { step: MINUTE, span: MINUTE };

const JOURNAL = 'journal/';
/** Records that are opened in one turn of the event loop. */
const READ_AT_ONCE = 5;

interface Contents {
  fine: Shelf;
  coarse: Shelf;
  /** The hour of the journal, and the minutes that it has. It has no chunks. */
  journal: Block | undefined;
}

/** Its methods run one after the other, and reject with HISTORY_UNAVAILABLE. */
export class Archive {
  readonly #db: HistoryDb;
  readonly #turns = new Turns();
  #contents: Contents | undefined;

  constructor(openDb: OpenDb, onLost: () => void) {
    this.#db = openDb(() => {
      this.#contents = undefined;
      onLost();
    });
  }

  /** Stores a block of one minute, unless it has that minute. */
  addMinute(minute: Block): Promise<void> {
    return this.#use(async (contents) => {
      const hour = Block.around(minute.start, FINE);
      if (placeOf(contents, FINE, hour.start).covered[(minute.start - hour.start) / MINUTE]) return;
      if (contents.journal?.start !== hour.start) await this.#emptyJournal(contents);
      await this.#trim(contents);
      await this.#db.write([[JOURNAL + timeKey(minute.start), blockCodec.encode(minute.toMessage())]]);
      cover((contents.journal ??= hour), minute);
    });
  }

  /** Merges a whole block of a tier, from another manager. */
  addBlock(tier: Tier, block: Block): Promise<void> {
    return this.#use(async (contents) => {
      await (tier === FINE ? mergeHour(contents, block) : contents.coarse.merge(block));
      await this.#trim(contents);
    });
  }

  /** Whether another manager's block has minutes that this one lacks and would keep. */
  wants(tier: Tier, { start, covered }: UsagePlace): Promise<boolean> {
    return this.#use((contents) => {
      const own = placeOf(contents, tier, start).covered;
      return shelfOf(contents, tier).hasRoomFor(start) && covered.some((minutes, i) => minutes > (own[i] ?? Infinity));
    });
  }

  /** Returns the blocks of a tier, oldest first. */
  places(tier: Tier): Promise<UsagePlace[]> {
    return this.#use((contents) => {
      const starts = new Set(shelfOf(contents, tier).places.map(({ start }) => start));
      if (contents.journal) starts.add(roundDown(contents.journal.start, tier.span));
      return [...starts].sort((a, b) => a - b).map((start) => placeOf(contents, tier, start));
    });
  }

  /** Returns the keys in a block of the coarse tier, each with its stack. */
  names(start: Millis): Promise<Map<string, string>> {
    return this.#use(async ({ coarse, journal }) => {
      const names = new Map<string, string>();
      const note = ({ keys, stacks }: Names): void => keys.forEach((key, i) => names.set(key, stacks[i] ?? ''));
      note(await coarse.names(start));
      if (journal && roundDown(journal.start, COARSE.span) === start)
        for await (const minute of this.#journal()) note(namesIn(minute));
      return names;
    });
  }

  /** Returns the wanted chunks of a block. */
  read(tier: Tier, start: Millis, isWanted?: (key: string) => boolean): Promise<Block> {
    return this.#use(async (contents) => {
      const { fine, journal } = contents;
      const block = await shelfOf(contents, tier).read(start, isWanted);
      if (!journal || roundDown(journal.start, tier.span) !== start) return block;
      if (tier === FINE) return this.#withJournal(block, isWanted);
      const hour = await this.#withJournal(await fine.read(journal.start, isWanted), isWanted);
      return block.merge(await hour.inStepsOf(tier.step));
    });
  }

  close(): Promise<void> {
    return this.#turns.take(() => this.#db.close());
  }

  #use<Result>(work: (contents: Contents) => Promise<Result> | Result): Promise<Result> {
    return this.#turns.take(async () => {
      try {
        return await work((this.#contents ??= await this.#load()));
      } catch (error) {
        this.#contents = undefined; // it is not known what was written
        throw error;
      }
    });
  }

  async #load(): Promise<Contents> {
    let journal: Block | undefined;
    for await (const { place } of this.#journal())
      if (place) cover((journal ??= Block.around(place.start, FINE)), place);
    return { fine: await Shelf.load(this.#db, FINE), coarse: await Shelf.load(this.#db, COARSE), journal };
  }

  async *#journal(): AsyncGenerator<UsageBlock> {
    for (let gt: string | undefined = JOURNAL; gt !== undefined;) {
      const records = await this.#db.read({ gt, lt: `${JOURNAL}~`, limit: READ_AT_ONCE });
      for (const [, value] of records) yield blockCodec.decode(value);
      gt = records.at(-1)?.[0];
    }
  }

  async #withJournal(hour: Block, isWanted?: (key: string) => boolean): Promise<Block> {
    for await (const minute of this.#journal()) await hour.merge(Block.from(minute, ONE_MINUTE), isWanted);
    return hour;
  }

  /** After a crash in between, it is done again, which changes nothing. */
  async #emptyJournal(contents: Contents): Promise<void> {
    if (!contents.journal) return;
    const { start, covered } = contents.journal;
    await mergeHour(contents, await this.#withJournal(Block.around(start, FINE)));
    await this.#db.write(Array.from(covered, (_, i) => [JOURNAL + timeKey(start + i * MINUTE)]));
    contents.journal = undefined;
  }

  /** On a disk that is nearly full, both shelves give up the same share. */
  async #trim({ fine, coarse }: Contents): Promise<void> {
    const [stored, room] = [fine.bytes + coarse.bytes, this.#db.room()];
    const share = room < 0 && stored > 0 ? Math.max(stored + room, limits.history_kept_bytes) / stored : undefined;
    for (const shelf of [fine, coarse])
      await shelf.trim(Math.min(shelf.tier.bytes, share === undefined ? Infinity : shelf.bytes * share));
  }
}

const shelfOf = ({ fine, coarse }: Contents, tier: Tier): Shelf => (tier === FINE ? fine : coarse);

async function mergeHour({ fine, coarse }: Contents, hour: Block): Promise<void> {
  const whole = await fine.merge(hour);
  await coarse.merge(await whole.inStepsOf(COARSE.step));
}

/** What is known of a block, with the journal. */
function placeOf(contents: Contents, tier: Tier, start: Millis): UsagePlace {
  const place = new Block(shelfOf(contents, tier).placeAt(start) ?? Block.around(start, tier));
  const { journal } = contents;
  if (journal && roundDown(journal.start, tier.span) === start)
    cover(place, tier === FINE ? journal : placeInStepsOf(placeOf(contents, FINE, journal.start), tier.step));
  return place;
}

/**
 * Stores the log lines of tasks on disk, in compressed blocks, with an index in memory. A "head" is the index entry of
 * a block. The store also has the gaps (periods whose lines were lost), the retention rules, and the read position in
 * each task's log. A position is written atomically with the lines before it, so a crash neither duplicates nor loses a
 * line.
 *
 * Calls must not overlap. After a failure, the store must be loaded again.
 */
import { HOUR, parseTime, type Millis } from '../../lib/clock.js';
import { groupBy } from '../../lib/group-by.js';
import type { HistoryDb, Write } from '../../lib/history/sealed-db.js';
import { Segments, valuesUnder, type Layout } from '../../lib/history/segments.js';
import { limits } from '../../lib/limits.js';
import { purgedUntil } from '../../model/logs/filter.js';
import { retentionOf } from '../../model/logs/retention.js';
import type { LogRules } from '../../proto/gen/swarm/v1/LogRules.js';
import { Block, encodeBlock, spanOf, type Line, type Origin, type Piece } from './block.js';
import { bytesOf, gapOf, toEvict, withGaps, type Gap, type Head } from './bounds.js';
import { latestOf, type Position } from './position.js';
import { DEFAULT_RULES, horizonOf, isKept } from './rules.js';

/** What one write adds for one task. */
export interface Addition {
  origin: Origin;
  lines: readonly Line[];
  /** The read position after these lines. Undefined deletes the task's position. */
  position: Position | undefined;
}

/** What is stored besides blocks and positions. Each property's name is its key in the database. */
interface Records {
  /** The last sequence number that was given to a write or a block. */
  serial: number;
  gaps: readonly Gap[];
  rules: LogRules;
}

const BLOCKS = 'b/';
const POSITIONS = 'p/';
/**
 * A task's next lines are appended to its last block while that block is smaller than this, so that a quiet task has
 * few blocks.
 */
const OPEN_BYTES = 32 * 1024;
/** Lines are appended to a block only for this long, since a block expires only with its last line. */
const OPEN_FOR: Millis = 6 * HOUR;
/** Eviction frees this share of the size limit at once, since each eviction rewrites some files. */
const SLACK = 0.05;

const encode = (value: unknown): Uint8Array => Buffer.from(JSON.stringify(value));
const decode = (bytes: Uint8Array): unknown => JSON.parse(Buffer.from(bytes).toString());

function layout(): Layout<Head> {
  const origins = new Map<string, Origin>(); // a task's heads share one object
  const decodeHead = (bytes: Uint8Array): Head => {
    const head = decode(bytes) as Head;
    const origin = origins.get(head.origin.task_id) ?? head.origin;
    origins.set(origin.task_id, origin);
    return { ...head, origin };
  };
  return {
    headPrefix: 'h/',
    contentPrefix: BLOCKS,
    codec: { encode, decode: decodeHead },
    idOf: (head) => head.id,
    bytesOf,
    contentKeysOf: (head) => [BLOCKS + head.id],
  };
}

export class BlockStore {
  readonly #db: HistoryDb;
  readonly #blocks: Segments<Head>;
  /** By task id. */
  readonly positions = new Map<string, Position>();
  readonly #records: Records = { serial: 0, gaps: [], rules: DEFAULT_RULES };

  private constructor(db: HistoryDb, blocks: Segments<Head>) {
    this.#db = db;
    this.#blocks = blocks;
  }

  static async load(db: HistoryDb): Promise<BlockStore> {
    const store = new BlockStore(db, await Segments.load(db, layout()));
    for await (const value of valuesUnder(db, POSITIONS, 500))
      store.positions.set(...(decode(value) as [string, Position]));
    for (const key of Object.keys(store.#records)) {
      const value = await db.get(key);
      if (value) Object.assign(store.#records, { [key]: decode(value) });
    }
    return store;
  }

  get records(): Readonly<Records> {
    return this.#records;
  }

  pieces(isWanted: (head: Head) => boolean): Piece[] {
    return this.#blocks.heads.filter(isWanted).map((head) => ({ ...head, load: () => this.#read(head) }));
  }

  /** Writes atomically, and increments `serial`. */
  async add(additions: readonly Addition[], gaps: readonly Gap[]): Promise<void> {
    let serial = this.#records.serial + 1;
    const heads: Head[] = [];
    const writes: Write[] = [];
    const lastOf = new Map(this.#blocks.heads.map((head) => [head.origin.task_id, head]));
    for (const { origin, lines, position } of additions) {
      writes.push(
        position ? [POSITIONS + origin.task_id, encode([origin.task_id, position])] : [POSITIONS + origin.task_id],
      );
      if (lines.length === 0) continue;
      const last = lastOf.get(origin.task_id);
      const open = last && isOpen(last, origin, lines) ? last : undefined;
      const id = open?.id ?? `${origin.service_name}/${String(++serial).padStart(12, '0')}`;
      const earlier = (open && (await this.#read(open)))?.lines() ?? [];
      const { head, write } = await this.#pack(id, origin, [...earlier, ...lines]);
      heads.push(head);
      writes.push(write);
    }
    const records = { serial, ...(gaps.length > 0 && { gaps: withGaps(this.#records.gaps, gaps) }) };
    await this.#blocks.putAll(heads, [...writes, ...this.#set(records)]);
    for (const { origin, position } of additions) {
      if (position) this.positions.set(origin.task_id, position);
      else this.positions.delete(origin.task_id);
    }
  }

  /** Deletes the lines that the rules forbid from disk, and then stores the rules. */
  async obey(rules: LogRules, origins: readonly Origin[]): Promise<void> {
    const untils = new Map(rules.purges.map(({ service_name: name }) => [name, purgedUntil(rules.purges, name)]));
    const untilOf = (head: Head): string =>
      isKept(rules, head.origin) ? (untils.get(head.origin.service_name) ?? '') : '~';
    const hit = this.#blocks.heads.filter((head) => head.first < untilOf(head));
    // The position is deleted, so that the task's log is read from its start if its lines are kept again later.
    const unkept = [...origins, ...hit.map((head) => head.origin)].filter((origin) => !isKept(rules, origin));
    const forgotten = [...new Set(unkept.map(({ task_id }) => task_id))].filter((id) => this.positions.delete(id));
    if (forgotten.length > 0) await this.#db.write(forgotten.map((id) => [POSITIONS + id]));
    // New purges are compacted even without affected blocks: an interrupted call may have deleted the blocks, but not
    // compacted them.
    const purgedNow = rules.purges.filter(({ service_name: name, until }) =>
      this.#records.rules.purges.every((known) => known.service_name !== name || known.until !== until),
    );
    for (const name of new Set([...hit.map((head) => head.origin), ...purgedNow].map((of) => of.service_name))) {
      const own = hit.filter((head) => head.origin.service_name === name);
      // Compacts before the deletion too. A record and its deletion that are both only in LevelDB's log would end up
      // together in one file.
      if (own.length > 0) await this.#compact(name);
      for (const head of own) if (head.last >= untilOf(head)) await this.#trim(head, untilOf(head));
      await this.#blocks.delete(own.filter((head) => head.last < untilOf(head)));
      await this.#compact(name);
    }
    if (JSON.stringify(rules) !== JSON.stringify(this.#records.rules)) await this.#db.write(this.#set({ rules }));
  }

  /** Evicts blocks if the store exceeds the size limit. */
  async fit(rules: LogRules): Promise<void> {
    const { bytes: most } = retentionOf(rules.retention);
    const { bytes, heads } = this.#blocks;
    if (bytes <= most) return;
    for (const own of byService(toEvict(heads, bytes - most * (1 - SLACK)))) {
      const gaps = own.map((head) => gapOf(head.origin, head, 'evicted'));
      await this.#blocks.delete(own, this.#set({ gaps: withGaps(this.#records.gaps, gaps) }));
    }
  }

  /** Deletes the blocks, gaps and positions that are older than the retention period. */
  async expire(rules: LogRules, now: Millis, isRead: (taskId: string) => boolean): Promise<void> {
    const horizon = horizonOf(rules, now);
    for (const own of byService(this.#blocks.heads.filter((head) => head.last < horizon)))
      await this.#blocks.delete(own);
    const stale = [...this.positions].filter(([id, position]) => !isRead(id) && (latestOf(position) ?? '') < horizon);
    const gaps = this.#records.gaps.filter((gap) => gap.last >= horizon);
    if (stale.length === 0 && gaps.length === this.#records.gaps.length) return;
    await this.#db.write([...stale.map(([id]): Write => [POSITIONS + id]), ...this.#set({ gaps })]);
    for (const [id] of stale) this.positions.delete(id);
  }

  /** Changes the metadata in memory, and returns the writes that change it on disk. */
  #set(records: Partial<Records>): Write[] {
    Object.assign(this.#records, records);
    return Object.entries(records).map(([key, value]) => [key, encode(value)]);
  }
  #compact(serviceName: string): Promise<void> {
    return this.#db.compact(`${BLOCKS}${serviceName}/`, `${BLOCKS}${serviceName}/~`);
  }
  async #trim(head: Head, until: string): Promise<void> {
    const lines = (await this.#read(head))?.lines().filter((line) => line.timestamp >= until) ?? [];
    if (lines.length === 0) return this.#blocks.delete([head]);
    const trimmed = await this.#pack(head.id, head.origin, lines);
    await this.#blocks.put(trimmed.head, [trimmed.write]);
  }
  async #pack(id: string, origin: Origin, lines: readonly Line[]): Promise<{ head: Head; write: Write }> {
    const bytes = encodeBlock(lines);
    const stored = await this.#db.compress(bytes);
    const head = { id, origin, ...spanOf(lines), count: lines.length, size: bytes.length, stored: stored.length };
    return { head, write: [BLOCKS + id, stored] };
  }
  /** This is the only method that may run concurrently with others. */
  async #read(head: Head): Promise<Block | undefined> {
    const stored = await this.#db.get(BLOCKS + head.id);
    const size = Math.min(head.size, 2 * limits.log_block_bytes);
    return stored && new Block(await this.#db.decompress(stored, size));
  }
}

const byService = (heads: readonly Head[]): Iterable<Head[]> =>
  groupBy(heads, (head) => head.origin.service_name).values();

const isOpen = (head: Head, origin: Origin, lines: readonly Line[]): boolean =>
  head.size < OPEN_BYTES &&
  head.origin.service_id === origin.service_id &&
  parseTime(spanOf(lines).last) - parseTime(head.first) < OPEN_FOR;

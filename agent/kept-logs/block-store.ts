/**
 * Stores the log lines of tasks on this node's disk ("kept logs"), in compressed blocks. Each block has a "head": its
 * entry in an in-memory index, whose `origin` describes the task that wrote the lines. The database also holds the gaps
 * (periods whose lines were lost), the read position in each task's log, and the managers' rules: the retention, and
 * purges, which delete a service's lines up to a given time.
 *
 * A read position is written atomically with the lines before it, so a crash neither duplicates nor loses a line. A
 * `HistoryWrite` is [key, value], or just [key] to delete the key. Calls must not overlap. After a failure, the store
 * must be loaded again.
 */
import { HOUR, parseTime, type Millis } from '../../lib/clock.js';
import type { HistoryDb, HistoryWrite } from '../../lib/history/sealed-db.js';
import { SegmentSeries, iterateValuesWithPrefix, type SegmentLayout } from '../../lib/history/segments.js';
import { limits } from '../../lib/limits.js';
import { findPurgeCutoff } from '../../model/logs/filter.js';
import { resolveLogRetention } from '../../model/logs/retention.js';
import type { LogRules } from '../../proto/gen/swarm/v1/LogRules.js';
import { LogBlock, encodeBlock, computeStampRange, type KeptLine, type KeptLogOrigin, type LogPiece } from './block.js';
import {
  estimateBlockBytes,
  createGap,
  selectBlocksToEvict,
  mergeGaps,
  type KeptLogGap,
  type BlockHead,
} from './eviction.js';
import { getLatestStamp, type LogReadPosition } from './position.js';
import { DEFAULT_RULES, computeRetentionCutoff, shouldKeepLogs } from './rules.js';

/** What one write adds for one task. */
export interface BlockAddition {
  origin: KeptLogOrigin;
  lines: readonly KeptLine[];
  /** The read position after these lines. Undefined deletes the task's position. */
  position: LogReadPosition | undefined;
}

/** What is stored besides blocks and positions. Each property's name is its key in the database. */
interface StoreMetadata {
  /** The last sequence number that was given to a write or a block. */
  serial: number;
  gaps: readonly KeptLogGap[];
  rules: LogRules;
}

const BLOCK_PREFIX = 'b/';
const POSITION_PREFIX = 'p/';
/**
 * A task's next lines are appended to its last block while that block is smaller than this, so that a quiet task has
 * few blocks.
 */
const APPENDABLE_BYTES = 32 * 1024;
/** Lines are appended to a block only for this long, since a block expires only with its last line. */
const APPENDABLE_FOR: Millis = 6 * HOUR;
/** Eviction frees this share of the size limit at once, since each eviction rewrites some files. */
const EVICTION_HEADROOM = 0.05;

const encode = (value: unknown): Uint8Array => Buffer.from(JSON.stringify(value));
const decode = (bytes: Uint8Array): unknown => JSON.parse(Buffer.from(bytes).toString());

/**
 * Describes the keys and the encoding of heads and blocks for `SegmentSeries`, which stores them and keeps the heads in
 * memory.
 */
function createLayout(): SegmentLayout<BlockHead> {
  const origins = new Map<string, KeptLogOrigin>(); // a task's heads share one object
  const decodeHead = (bytes: Uint8Array): BlockHead => {
    const head = decode(bytes) as BlockHead;
    const origin = origins.get(head.origin.task_id) ?? head.origin;
    origins.set(origin.task_id, origin);
    return { ...head, origin };
  };
  return {
    headPrefix: 'h/',
    contentPrefix: BLOCK_PREFIX,
    codec: { encode, decode: decodeHead },
    getId: (head) => head.id,
    getBytes: estimateBlockBytes,
    listContentKeys: (head) => [BLOCK_PREFIX + head.id],
  };
}

export class BlockStore {
  readonly #db: HistoryDb;
  readonly #blocks: SegmentSeries<BlockHead>;
  /** By task id. */
  readonly positions = new Map<string, LogReadPosition>();
  readonly #metadata: StoreMetadata = { serial: 0, gaps: [], rules: DEFAULT_RULES };

  private constructor(db: HistoryDb, blocks: SegmentSeries<BlockHead>) {
    this.#db = db;
    this.#blocks = blocks;
  }

  static async load(db: HistoryDb): Promise<BlockStore> {
    const store = new BlockStore(db, await SegmentSeries.load(db, createLayout()));
    for await (const value of iterateValuesWithPrefix(db, POSITION_PREFIX, 500))
      store.positions.set(...(decode(value) as [string, LogReadPosition]));
    for (const key of Object.keys(store.#metadata)) {
      const value = await db.get(key);
      if (value) Object.assign(store.#metadata, { [key]: decode(value) });
    }
    return store;
  }

  get metadata(): Readonly<StoreMetadata> {
    return this.#metadata;
  }

  /** Returns references to the matching blocks, which a search can load. */
  listPieces(isMatch: (head: BlockHead) => boolean): LogPiece[] {
    return this.#blocks.heads.filter(isMatch).map((head) => ({ ...head, load: () => this.#readBlock(head) }));
  }

  /** Writes atomically, and increments `serial`. */
  async add(additions: readonly BlockAddition[], gaps: readonly KeptLogGap[]): Promise<void> {
    let serial = this.#metadata.serial + 1;
    const heads: BlockHead[] = [];
    const writes: HistoryWrite[] = [];
    const lastHeadByTask = new Map(this.#blocks.heads.map((head) => [head.origin.task_id, head]));
    for (const { origin, lines, position } of additions) {
      writes.push(
        position
          ? [POSITION_PREFIX + origin.task_id, encode([origin.task_id, position])]
          : [POSITION_PREFIX + origin.task_id],
      );
      if (lines.length === 0) continue;
      const last = lastHeadByTask.get(origin.task_id);
      const appendable = last && canAppend(last, origin, lines) ? last : undefined;
      const id = appendable?.id ?? `${origin.service_name}/${String(++serial).padStart(12, '0')}`;
      const earlier = (appendable && (await this.#readBlock(appendable)))?.listLines() ?? [];
      const { head, write } = await this.#compressBlock(id, origin, [...earlier, ...lines]);
      heads.push(head);
      writes.push(write);
    }
    const metadata = { serial, ...(gaps.length > 0 && { gaps: mergeGaps(this.#metadata.gaps, gaps) }) };
    await this.#blocks.putAll(heads, [...writes, ...this.#updateMetadata(metadata)]);
    for (const { origin, position } of additions) {
      if (position) this.positions.set(origin.task_id, position);
      else this.positions.delete(origin.task_id);
    }
  }

  /** Deletes the lines that the rules forbid from disk, and then stores the rules. */
  async applyRules(rules: LogRules, origins: readonly KeptLogOrigin[]): Promise<void> {
    const purgeCutoffs = new Map(
      rules.purges.map(({ service_name: name }) => [name, findPurgeCutoff(rules.purges, name)]),
    );
    /**
     * Returns the time before which the block's lines must be deleted. Timestamps are strings that sort by time, so ""
     * (before all of them) deletes no line, and "~" (after all of them) deletes every line.
     */
    const getCutoff = (head: BlockHead): string =>
      shouldKeepLogs(rules, head.origin) ? (purgeCutoffs.get(head.origin.service_name) ?? '') : '~';
    const affected = this.#blocks.heads.filter((head) => head.first < getCutoff(head));
    // Tasks whose logs are no longer kept. Their read positions are deleted, so that their logs are read from the start
    // if keeping is turned on again.
    const disabledOrigins = [...origins, ...affected.map((head) => head.origin)].filter(
      (origin) => !shouldKeepLogs(rules, origin),
    );
    const deletedPositionIds = [...new Set(disabledOrigins.map(({ task_id }) => task_id))].filter((id) =>
      this.positions.delete(id),
    );
    if (deletedPositionIds.length > 0) await this.#db.write(deletedPositionIds.map((id) => [POSITION_PREFIX + id]));
    // A new purge compacts the database even if it affects no block. An earlier call may have been interrupted after it
    // deleted the blocks, and before it removed their bytes from the files.
    const newPurges = rules.purges.filter(({ service_name: name, until }) =>
      this.#metadata.rules.purges.every((known) => known.service_name !== name || known.until !== until),
    );
    for (const name of new Set(
      [...affected.map((head) => head.origin), ...newPurges].map((entry) => entry.service_name),
    )) {
      const serviceHeads = affected.filter((head) => head.origin.service_name === name);
      // Compacts before the deletion too. A record and its deletion that are both only in LevelDB's log would end up
      // together in one file, and the record's bytes would stay on disk.
      if (serviceHeads.length > 0) await this.#compact(name);
      for (const head of serviceHeads)
        if (head.last >= getCutoff(head)) await this.#deleteLinesBefore(head, getCutoff(head));
      await this.#blocks.delete(serviceHeads.filter((head) => head.last < getCutoff(head)));
      await this.#compact(name);
    }
    if (JSON.stringify(rules) !== JSON.stringify(this.#metadata.rules))
      await this.#db.write(this.#updateMetadata({ rules }));
  }

  /** Evicts blocks if the store exceeds the size limit. */
  async evictToSizeLimit(rules: LogRules): Promise<void> {
    const { bytes: maxBytes } = resolveLogRetention(rules.retention);
    const { bytes, heads } = this.#blocks;
    if (bytes <= maxBytes) return;
    for (const serviceHeads of groupByService(selectBlocksToEvict(heads, bytes - maxBytes * (1 - EVICTION_HEADROOM)))) {
      const gaps = serviceHeads.map((head) => createGap(head.origin, head, 'evicted'));
      await this.#blocks.delete(serviceHeads, this.#updateMetadata({ gaps: mergeGaps(this.#metadata.gaps, gaps) }));
    }
  }

  /** Deletes the blocks, gaps and positions that are older than the retention period. */
  async expire(rules: LogRules, now: Millis, isPositionNeeded: (taskId: string) => boolean): Promise<void> {
    const cutoff = computeRetentionCutoff(rules, now);
    for (const serviceHeads of groupByService(this.#blocks.heads.filter((head) => head.last < cutoff)))
      await this.#blocks.delete(serviceHeads);
    const stale = [...this.positions].filter(
      ([id, position]) => !isPositionNeeded(id) && (getLatestStamp(position) ?? '') < cutoff,
    );
    const gaps = this.#metadata.gaps.filter((gap) => gap.last >= cutoff);
    if (stale.length === 0 && gaps.length === this.#metadata.gaps.length) return;
    await this.#db.write([
      ...stale.map(([id]): HistoryWrite => [POSITION_PREFIX + id]),
      ...this.#updateMetadata({ gaps }),
    ]);
    for (const [id] of stale) this.positions.delete(id);
  }

  /** Changes the metadata in memory, and returns the writes that change it on disk. */
  #updateMetadata(changes: Partial<StoreMetadata>): HistoryWrite[] {
    Object.assign(this.#metadata, changes);
    return Object.entries(changes).map(([key, value]) => [key, encode(value)]);
  }
  #compact(serviceName: string): Promise<void> {
    return this.#db.compact(`${BLOCK_PREFIX}${serviceName}/`, `${BLOCK_PREFIX}${serviceName}/~`);
  }
  async #deleteLinesBefore(head: BlockHead, until: string): Promise<void> {
    const lines = (await this.#readBlock(head))?.listLines().filter((line) => line.timestamp >= until) ?? [];
    if (lines.length === 0) return this.#blocks.delete([head]);
    const trimmed = await this.#compressBlock(head.id, head.origin, lines);
    await this.#blocks.put(trimmed.head, [trimmed.write]);
  }
  async #compressBlock(
    id: string,
    origin: KeptLogOrigin,
    lines: readonly KeptLine[],
  ): Promise<{ head: BlockHead; write: HistoryWrite }> {
    const bytes = encodeBlock(lines);
    const stored = await this.#db.compress(bytes);
    const head = {
      id,
      origin,
      ...computeStampRange(lines),
      count: lines.length,
      size: bytes.length,
      stored: stored.length,
    };
    return { head, write: [BLOCK_PREFIX + id, stored] };
  }
  /** This is the only method that may run concurrently with others. */
  async #readBlock(head: BlockHead): Promise<LogBlock | undefined> {
    const stored = await this.#db.get(BLOCK_PREFIX + head.id);
    const size = Math.min(head.size, 2 * limits.log_block_bytes);
    return stored && new LogBlock(await this.#db.decompress(stored, size));
  }
}

const groupByService = (heads: readonly BlockHead[]): Iterable<BlockHead[]> =>
  Map.groupBy(heads, (head) => head.origin.service_name).values();

const canAppend = (head: BlockHead, origin: KeptLogOrigin, lines: readonly KeptLine[]): boolean =>
  head.size < APPENDABLE_BYTES &&
  head.origin.service_id === origin.service_id &&
  parseTime(computeStampRange(lines).last) - parseTime(head.first) < APPENDABLE_FOR;

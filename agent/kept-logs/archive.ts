/**
 * Stores the log lines of this node's tasks, so that they outlive the containers ("kept logs"). Lines are buffered in
 * memory, and then written to a database in compressed blocks. The archive owns that database, and enforces the
 * managers' rules: how long lines are kept, for which services, and purges (deletions of a service's lines up to a
 * given time).
 *
 * No lines are written while the disk is short of space (`db.room()` is the number of bytes by which the database may
 * grow). They stay buffered. Once a task's buffer has reached the size of a block, its log is not read further.
 */
import { HOUR, type Cancel, type Clock } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import type { OpenHistoryDb } from '../../lib/history/sealed-db.js';
import { HistoryStore, ignoreHistoryUnavailable } from '../../lib/history/store.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';
import { SingleFlight } from '../../lib/single-flight.js';
import { FIRST_STAMP, toLogStamp, type LogStamp } from '../../lib/log-stamp.js';
import type { LogRules } from '../../proto/gen/swarm/v1/LogRules.js';
import {
  LogBlock,
  encodeBlock,
  computeStampRange,
  estimateLineBytes,
  type KeptLine,
  type KeptLogOrigin,
  type LogPiece,
  type StampRange,
} from './block.js';
import { createGap, mergeGaps, type KeptLogGap } from './eviction.js';
import { advancePosition, type LogReadPosition } from './position.js';
import { DEFAULT_RULES, shouldKeepLogs, computeServiceCutoff, mergePurges } from './rules.js';
import { BlockStore, type BlockAddition } from './block-store.js';

/** The lines of a task that are not on disk yet. */
interface TaskBuffer {
  /** Describes the task that wrote the lines. */
  origin: KeptLogOrigin;
  lines: KeptLine[];
  /** The estimated size of `lines` in memory, in bytes. */
  weight: number;
  /**
   * How far the container's log has been read, including these lines. Undefined if the task is gone, or has no log that
   * could be read again.
   */
  position: LogReadPosition | undefined;
}

export interface ArchiveMatches {
  pieces: LogPiece[];
  gaps: KeptLogGap[];
  /**
   * Set if the database could not be read, and says where to find the reason. `pieces` (references to blocks of lines)
   * then lacks the lines on disk.
   */
  readError?: string;
}

export class LogArchive {
  /** Opens the database on demand. Its calls reject with HISTORY_UNAVAILABLE if the database cannot be used. */
  readonly #database: HistoryStore<BlockStore>;
  readonly #clock: Clock;
  readonly #log: Log;
  /** By task id. */
  readonly #buffers = new Map<string, TaskBuffer>();
  readonly #writes = new SingleFlight(() => this.#write(() => true));
  /**
   * Writes only the full buffers. Otherwise a flooding task would cause the last blocks of all other tasks to be
   * rewritten each time.
   */
  readonly #fullBufferWrites = new SingleFlight(() => this.#write(({ origin }) => this.isFull(origin.task_id)));
  /** Periods whose lines were lost, and that are not recorded on disk yet. */
  #pendingGaps: readonly KeptLogGap[] = [];
  /** The rules that the managers have last sent. While undefined, the rules stored on disk apply. */
  #receivedRules: LogRules | undefined;
  #rules = DEFAULT_RULES;
  /** The block store and the rules that were last enforced on it. */
  #enforced: { store: BlockStore; rules: LogRules } | undefined;
  /**
   * A write that is in progress, or has failed and may still have reached the disk. `serial` is the block store's write
   * counter before that write. If the counter is higher later, the write has reached the disk, and `confirm` drops its
   * lines from the buffers.
   */
  #unconfirmedWrite: { serial: number; confirm: () => void } | undefined;
  #isBlocked = false;
  #isClosed = false;
  #cancelWrite: Cancel | undefined;
  #cancelExpiry: Cancel | undefined;
  readonly #listOrigins: () => KeptLogOrigin[];

  /** `origins` returns the tasks whose containers exist. */
  constructor(options: { openDb: OpenHistoryDb; origins: () => KeptLogOrigin[]; clock: Clock; log: Log }) {
    this.#clock = options.clock;
    this.#log = options.log;
    this.#listOrigins = options.origins;
    /**
     * Called when the database was damaged or deleted. Records that the lines of all services are lost, from the
     * earliest possible timestamp until now.
     */
    const onLost = (): void => {
      const allServices = { service_name: '', stack: '', requests: false };
      this.#unconfirmedWrite = undefined;
      this.#receivedRules ??= this.#rules;
      this.addGap({ ...allServices, first: FIRST_STAMP, last: toLogStamp(this.#clock.now()), cause: 'lost' });
    };
    this.#database = new HistoryStore({ openDb: options.openDb, load: (db) => BlockStore.load(db), onLost });
  }

  /** The current rules. They include the rules stored on disk only after a call has opened the database. */
  get rules(): LogRules {
    return this.#rules;
  }
  /** Whether the last write was refused or has failed. */
  get isBlocked(): boolean {
    return this.#isBlocked;
  }

  /**
   * Resolves when the lines that the rules forbid are deleted from disk. On failure, rejects with HISTORY_UNAVAILABLE,
   * and retries later.
   */
  async applyRules(change: Partial<LogRules>): Promise<void> {
    // A change without `unkept_service_ids` (the services whose lines are not kept) has only purges. So the other rules
    // are loaded from disk first.
    if (!this.#receivedRules && !change.unkept_service_ids) await this.#withStore(() => undefined);
    const purges = mergePurges(this.#rules.purges, change.purges ?? []);
    this.#rules = this.#receivedRules = { ...this.#rules, ...change, purges };
    this.#scheduleWrite();
    await this.#withStore(() => undefined);
  }

  /** Returns where to continue in a task's log. Rejects with HISTORY_UNAVAILABLE. */
  getPosition(taskId: string): Promise<LogReadPosition> {
    return this.#withStore((store) => this.#buffers.get(taskId)?.position ?? store.positions.get(taskId) ?? {});
  }

  /** Buffers lines. Takes the read position before the lines, and returns the position after them. */
  add(origin: KeptLogOrigin, lines: readonly KeptLine[], before?: LogReadPosition): LogReadPosition | undefined {
    const position = before && advancePosition(before, lines);
    if (!shouldKeepLogs(this.#rules, origin)) return position;
    const buffer = this.#buffers.getOrInsertComputed(origin.task_id, () => ({
      origin,
      lines: [],
      weight: 0,
      position,
    }));
    buffer.position = position;
    for (const line of lines) {
      buffer.lines.push(line);
      buffer.weight += estimateLineBytes(line);
    }
    if (this.isFull(origin.task_id) && !this.#isBlocked) void this.#fullBufferWrites.request();
    this.#scheduleWrite();
    return position;
  }
  /**
   * Whether the task's buffer has reached the size of `blocks` blocks, so that the task must wait for a write before it
   * adds more.
   */
  isFull(taskId: string, blocks = 1): boolean {
    return (this.#buffers.get(taskId)?.weight ?? 0) >= blocks * limits.log_block_bytes;
  }
  /** Writes the task's buffer if it is full. Resolves to whether the task may add lines. */
  async waitForRoom(taskId: string): Promise<boolean> {
    if (this.isFull(taskId) && !this.#isBlocked) await this.#fullBufferWrites.request();
    return !this.isFull(taskId);
  }
  addGap(gap: KeptLogGap): void {
    this.#pendingGaps = mergeGaps(this.#pendingGaps, [gap]);
    this.#scheduleWrite();
  }

  /** Writes all buffers, if the disk allows it. */
  flush(): Promise<void> {
    return this.#writes.request();
  }

  /** Returns a snapshot of the matching blocks and buffers, and all gaps. */
  async find(isMatch: (candidate: StampRange & { origin: KeptLogOrigin }) => boolean): Promise<ArchiveMatches> {
    const collectMatches = (store?: BlockStore): ArchiveMatches => {
      const pieces = store?.listPieces(isMatch) ?? [];
      const gaps = [...(store?.metadata.gaps ?? []), ...this.#pendingGaps];
      for (const { origin, lines: buffered } of this.#buffers.values()) {
        if (buffered.length === 0) continue;
        const lines = [...buffered];
        const load = () => Promise.resolve(new LogBlock(encodeBlock(lines)));
        const piece = { origin, ...computeStampRange(lines), count: lines.length, load };
        if (isMatch(piece)) pieces.push(piece);
        if (this.#isBlocked && this.isFull(origin.task_id))
          gaps.push(createGap(origin, { first: piece.last, last: toLogStamp(this.#clock.now()) }, 'disk_full'));
      }
      return { pieces, gaps: mergeGaps([], gaps) };
    };
    return (
      (await ignoreHistoryUnavailable(this.#withStore(collectMatches))) ?? {
        ...collectMatches(),
        readError: 'see the log of its swarmd',
      }
    );
  }

  async close(): Promise<void> {
    if (this.#buffers.size > 0 || this.#pendingGaps.length > 0) await this.flush();
    this.#isClosed = true;
    this.#cancelWrite?.();
    this.#cancelExpiry?.();
    await this.#database.db.close();
  }

  /** Runs `work` on the block store, after enforcing the rules and settling a write whose result was unknown. */
  #withStore<Result>(work: (store: BlockStore) => Promise<Result> | Result): Promise<Result> {
    return this.#database.use(async (store) => {
      if (this.#isClosed) throw swarmError('HISTORY_UNAVAILABLE', { dir: 'logs', detail: 'swarmd stops' });
      if (this.#unconfirmedWrite && store.metadata.serial > this.#unconfirmedWrite.serial)
        this.#unconfirmedWrite.confirm();
      this.#unconfirmedWrite = undefined;
      while (this.#enforced?.store !== store || this.#enforced.rules !== this.#rules) await this.#enforceRules(store);
      return work(store);
    });
  }

  async #enforceRules(store: BlockStore): Promise<void> {
    const storedRules = store.metadata.rules;
    const rules = {
      ...(this.#receivedRules ?? storedRules),
      purges: mergePurges(storedRules.purges, this.#rules.purges),
    };
    this.#rules = rules;
    for (const [id, buffer] of this.#buffers) {
      if (shouldKeepLogs(rules, buffer.origin)) this.#setLines(buffer, this.#filterRetained(buffer));
      else this.#buffers.delete(id);
    }
    await store.applyRules(rules, this.#listOrigins());
    await store.evictToSizeLimit(rules);
    await this.#expire(store);
    this.#enforced = { store, rules };
  }

  async #expire(store: BlockStore): Promise<void> {
    this.#cancelExpiry?.();
    this.#cancelExpiry = this.#clock.after(
      HOUR,
      () => void ignoreHistoryUnavailable(this.#withStore((current) => this.#expire(current))),
    );
    const liveTaskIds = new Set(this.#listOrigins().map((origin) => origin.task_id));
    // Skips the expiry if the disk is almost full (the room is far below zero). Even a deletion is a write, and a write
    // that fails on a full disk loses the whole database.
    if (this.#database.db.room() > -limits.history_leaves_free_bytes / 2)
      await store.expire(this.#rules, this.#clock.now(), (id) => liveTaskIds.has(id));
  }

  #scheduleWrite(): void {
    if (this.#isClosed) return;
    this.#cancelWrite ??= this.#clock.after(limits.log_write_ms, () => {
      this.#cancelWrite = undefined;
      void this.flush();
    });
  }

  async #write(isDue: (buffer: TaskBuffer) => boolean): Promise<void> {
    const isWritten = await ignoreHistoryUnavailable(
      this.#withStore(async (store) => {
        const due = [...this.#buffers.values()].filter(isDue);
        if (due.length === 0 && this.#pendingGaps.length === 0) return true;
        if (this.#database.db.room() <= 0) return false;
        await this.#writeBuffers(store, due);
        await store.evictToSizeLimit(this.#rules);
        return true;
      }),
    );
    if (isWritten === false && !this.#isBlocked) this.#log.warn({}, 'the disk is nearly full: no log lines are kept');
    if (isWritten && this.#isBlocked) this.#log.info({}, 'log lines are kept again');
    this.#isBlocked = !isWritten;
    if (isWritten) return;
    this.#dropOrphanBuffers();
    this.#scheduleWrite();
  }

  async #writeBuffers(store: BlockStore, buffers: readonly TaskBuffer[]): Promise<void> {
    const snapshots = buffers.map((buffer) => ({
      waiting: buffer,
      count: buffer.lines.length,
      position: buffer.position,
    }));
    const additions = buffers.map((buffer): BlockAddition => ({ ...buffer, lines: this.#filterRetained(buffer) }));
    const gaps = this.#pendingGaps;
    const confirm = (): void => {
      if (this.#pendingGaps === gaps) this.#pendingGaps = []; // else they are written again, which is harmless
      for (const { waiting: buffer, count, position } of snapshots) {
        this.#setLines(buffer, buffer.lines.slice(count));
        if (buffer.lines.length === 0 && buffer.position === position) this.#buffers.delete(buffer.origin.task_id);
      }
    };
    this.#unconfirmedWrite = { serial: store.metadata.serial, confirm };
    await store.add(additions, gaps);
    this.#unconfirmedWrite = undefined;
    confirm();
  }

  /**
   * Drops the oldest buffers of removed tasks, which would pile up in memory while the disk is full. The buffers of the
   * proxy's request logs (`requests`) stay.
   */
  #dropOrphanBuffers(): void {
    if (this.#unconfirmedWrite) return;
    const orphans = [...this.#buffers.values()].filter(({ position, origin }) => !position && !origin.requests);
    for (const { origin, lines } of orphans.slice(0, -limits.log_waiting_tasks_max)) {
      if (lines.length > 0) this.addGap(createGap(origin, computeStampRange(lines), 'disk_full'));
      this.#buffers.delete(origin.task_id);
    }
  }

  #filterRetained({ origin, lines }: TaskBuffer): KeptLine[] {
    const cutoff: LogStamp = computeServiceCutoff(this.#rules, origin.service_name, this.#clock.now());
    return lines.filter((line) => line.timestamp >= cutoff);
  }
  #setLines(buffer: TaskBuffer, lines: KeptLine[]): void {
    buffer.lines = lines;
    buffer.weight = lines.reduce((sum, line) => sum + estimateLineBytes(line), 0);
  }
}

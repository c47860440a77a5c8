/**
 * The log lines that this node keeps for its tasks: those on disk (block-store.ts), and those buffered in memory until
 * the next write. The archive owns the database, and enforces the managers' rules for retention and purges. An origin
 * describes the task that wrote a line. A gap records a period whose lines were lost.
 *
 * No lines are written while the disk is short of space. They stay buffered, and a task whose buffer has reached the
 * size of a block is not read further.
 */
import { HOUR, type Cancel, type Clock } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import type { OpenDb } from '../../lib/history/sealed-db.js';
import { HistoryStore, unlessUnavailable } from '../../lib/history/store.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';
import { SingleFlight } from '../../lib/single-flight.js';
import { FIRST_STAMP, stampAt, type Stamp } from '../../lib/log-stamp.js';
import type { LogRules } from '../../proto/gen/swarm/v1/LogRules.js';
import { Block, encodeBlock, spanOf, weightOf, type Line, type Origin, type Piece, type Span } from './block.js';
import { gapOf, withGaps, type Gap } from './bounds.js';
import { after, type Position } from './position.js';
import { DEFAULT_RULES, isKept, keptFrom, withPurges } from './rules.js';
import { BlockStore, type Addition } from './block-store.js';

/** The lines of a task that are not on disk yet. */
interface Waiting {
  origin: Origin;
  lines: Line[];
  /** The estimated size of `lines` in memory, in bytes. */
  weight: number;
  /** The read position after these lines. Undefined if the task is gone, or has no log that could be read again. */
  position: Position | undefined;
}

export interface Found {
  pieces: Piece[];
  gaps: Gap[];
  /** Why the lines on disk are missing from `pieces`. */
  trouble?: string;
}

export class Archive {
  readonly #store: HistoryStore<BlockStore>;
  readonly #clock: Clock;
  readonly #log: Log;
  /** By task id. */
  readonly #waiting = new Map<string, Waiting>();
  readonly #writes = new SingleFlight(() => this.#write(() => true));
  /**
   * Writes only the full buffers. Otherwise a flooding task would cause the last blocks of all other tasks to be
   * rewritten each time.
   */
  readonly #fullWrites = new SingleFlight(() => this.#write(({ origin }) => this.isFull(origin.task_id)));
  #gaps: readonly Gap[] = [];
  /** The rules that the managers have last sent. While undefined, the rules stored on disk apply. */
  #told: LogRules | undefined;
  #rules = DEFAULT_RULES;
  /** The block store and the rules that were last enforced on it. */
  #obeyed: { store: BlockStore; rules: LogRules } | undefined;
  /** A write that is in progress, or has failed and may still have reached the disk. */
  #attempt: { serial: number; confirm: () => void } | undefined;
  #isBlocked = false;
  #isClosed = false;
  #cancelWrite: Cancel | undefined;
  #cancelExpiry: Cancel | undefined;
  readonly #origins: () => Origin[];

  /** `origins` returns the tasks whose containers exist. */
  constructor(options: { openDb: OpenDb; origins: () => Origin[]; clock: Clock; log: Log }) {
    this.#clock = options.clock;
    this.#log = options.log;
    this.#origins = options.origins;
    const onLost = (): void => {
      const all = { service_name: '', stack: '', requests: false };
      this.#attempt = undefined;
      this.#told ??= this.#rules;
      this.addGap({ ...all, first: FIRST_STAMP, last: stampAt(this.#clock.now()), cause: 'lost' });
    };
    this.#store = new HistoryStore({ openDb: options.openDb, load: (db) => BlockStore.load(db), onLost });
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
  async obey(change: Partial<LogRules>): Promise<void> {
    // A change with only purges says nothing about the other rules, so those are loaded from disk first.
    if (!this.#told && !change.unkept_service_ids) await this.#use(() => undefined);
    const purges = withPurges(this.#rules.purges, change.purges ?? []);
    this.#rules = this.#told = { ...this.#rules, ...change, purges };
    this.#writeSoon();
    await this.#use(() => undefined);
  }

  /** Returns where to continue in a task's log. Rejects with HISTORY_UNAVAILABLE. */
  positionOf(taskId: string): Promise<Position> {
    return this.#use((store) => this.#waiting.get(taskId)?.position ?? store.positions.get(taskId) ?? {});
  }

  /** Buffers lines. Takes the read position before the lines, and returns the position after them. */
  add(origin: Origin, lines: readonly Line[], before?: Position): Position | undefined {
    const position = before && after(before, lines);
    if (!isKept(this.#rules, origin)) return position;
    const waiting = this.#waiting.get(origin.task_id) ?? { origin, lines: [], weight: 0, position };
    this.#waiting.set(origin.task_id, waiting);
    waiting.position = position;
    for (const line of lines) {
      waiting.lines.push(line);
      waiting.weight += weightOf(line);
    }
    if (this.isFull(origin.task_id) && !this.#isBlocked) void this.#fullWrites.ask();
    this.#writeSoon();
    return position;
  }
  /** Whether a task must wait for a write before it adds more. */
  isFull(taskId: string, blocks = 1): boolean {
    return (this.#waiting.get(taskId)?.weight ?? 0) >= blocks * limits.log_block_bytes;
  }
  /** Writes the task's buffer if it is full. Resolves to whether the task may add lines. */
  async hasRoom(taskId: string): Promise<boolean> {
    if (this.isFull(taskId) && !this.#isBlocked) await this.#fullWrites.ask();
    return !this.isFull(taskId);
  }
  addGap(gap: Gap): void {
    this.#gaps = withGaps(this.#gaps, [gap]);
    this.#writeSoon();
  }

  /** Writes all buffers, if the disk allows it. */
  flush(): Promise<void> {
    return this.#writes.ask();
  }

  /** Returns a snapshot of the matching blocks and buffers, and all gaps. */
  async find(isWanted: (of: Span & { origin: Origin }) => boolean): Promise<Found> {
    const found = (store?: BlockStore): Found => {
      const pieces = store?.pieces(isWanted) ?? [];
      const gaps = [...(store?.records.gaps ?? []), ...this.#gaps];
      for (const { origin, lines: growing } of this.#waiting.values()) {
        if (growing.length === 0) continue;
        const lines = [...growing];
        const load = () => Promise.resolve(new Block(encodeBlock(lines)));
        const piece = { origin, ...spanOf(lines), count: lines.length, load };
        if (isWanted(piece)) pieces.push(piece);
        if (this.#isBlocked && this.isFull(origin.task_id))
          gaps.push(gapOf(origin, { first: piece.last, last: stampAt(this.#clock.now()) }, 'disk_full'));
      }
      return { pieces, gaps: withGaps([], gaps) };
    };
    return (await unlessUnavailable(this.#use(found))) ?? { ...found(), trouble: 'see the log of its swarmd' };
  }

  async close(): Promise<void> {
    if (this.#waiting.size > 0 || this.#gaps.length > 0) await this.flush();
    this.#isClosed = true;
    this.#cancelWrite?.();
    this.#cancelExpiry?.();
    await this.#store.db.close();
  }

  /** Runs `work` on the block store, after enforcing the rules and settling a write whose result was unknown. */
  #use<Result>(work: (store: BlockStore) => Promise<Result> | Result): Promise<Result> {
    return this.#store.use(async (store) => {
      if (this.#isClosed) throw swarmError('HISTORY_UNAVAILABLE', { dir: 'logs', detail: 'swarmd stops' });
      if (this.#attempt && store.records.serial > this.#attempt.serial) this.#attempt.confirm();
      this.#attempt = undefined;
      while (this.#obeyed?.store !== store || this.#obeyed.rules !== this.#rules) await this.#enforce(store);
      return work(store);
    });
  }

  async #enforce(store: BlockStore): Promise<void> {
    const stored = store.records.rules;
    const rules = { ...(this.#told ?? stored), purges: withPurges(stored.purges, this.#rules.purges) };
    this.#rules = rules;
    for (const [id, waiting] of this.#waiting) {
      if (isKept(rules, waiting.origin)) this.#take(waiting, this.#allowed(waiting));
      else this.#waiting.delete(id);
    }
    await store.obey(rules, this.#origins());
    await store.fit(rules);
    await this.#expire(store);
    this.#obeyed = { store, rules };
  }

  async #expire(store: BlockStore): Promise<void> {
    this.#cancelExpiry?.();
    this.#cancelExpiry = this.#clock.after(HOUR, () => void unlessUnavailable(this.#use((now) => this.#expire(now))));
    const read = new Set(this.#origins().map((origin) => origin.task_id));
    // Even a deletion is a write, and a write that fails on a full disk loses the whole database.
    if (this.#store.db.room() > -limits.history_leaves_free_bytes / 2)
      await store.expire(this.#rules, this.#clock.now(), (id) => read.has(id));
  }

  #writeSoon(): void {
    if (this.#isClosed) return;
    this.#cancelWrite ??= this.#clock.after(limits.log_write_ms, () => {
      this.#cancelWrite = undefined;
      void this.flush();
    });
  }

  async #write(isDue: (waiting: Waiting) => boolean): Promise<void> {
    const isWritten = await unlessUnavailable(
      this.#use(async (store) => {
        const due = [...this.#waiting.values()].filter(isDue);
        if (due.length === 0 && this.#gaps.length === 0) return true;
        if (this.#store.db.room() <= 0) return false;
        await this.#add(store, due);
        await store.fit(this.#rules);
        return true;
      }),
    );
    if (isWritten === false && !this.#isBlocked) this.#log.warn({}, 'the disk is nearly full: no log lines are kept');
    if (isWritten && this.#isBlocked) this.#log.info({}, 'log lines are kept again');
    this.#isBlocked = !isWritten;
    if (isWritten) return;
    this.#giveUpOrphans();
    this.#writeSoon();
  }

  async #add(store: BlockStore, tasks: readonly Waiting[]): Promise<void> {
    const taken = tasks.map((waiting) => ({ waiting, count: waiting.lines.length, position: waiting.position }));
    const additions = tasks.map((waiting): Addition => ({ ...waiting, lines: this.#allowed(waiting) }));
    const gaps = this.#gaps;
    const confirm = (): void => {
      if (this.#gaps === gaps) this.#gaps = []; // else they are written again, which is harmless
      for (const { waiting, count, position } of taken) {
        this.#take(waiting, waiting.lines.slice(count));
        if (waiting.lines.length === 0 && waiting.position === position) this.#waiting.delete(waiting.origin.task_id);
      }
    };
    this.#attempt = { serial: store.records.serial, confirm };
    await store.add(additions, gaps);
    this.#attempt = undefined;
    confirm();
  }

  /** The buffers of removed tasks would pile up in memory while the disk is full. */
  #giveUpOrphans(): void {
    if (this.#attempt) return;
    const orphans = [...this.#waiting.values()].filter(({ position, origin }) => !position && !origin.requests);
    for (const { origin, lines } of orphans.slice(0, -limits.log_waiting_tasks_max)) {
      if (lines.length > 0) this.addGap(gapOf(origin, spanOf(lines), 'disk_full'));
      this.#waiting.delete(origin.task_id);
    }
  }

  #allowed({ origin, lines }: Waiting): Line[] {
    const from: Stamp = keptFrom(this.#rules, origin.service_name, this.#clock.now());
    return lines.filter((line) => line.timestamp >= from);
  }
  #take(waiting: Waiting, lines: Line[]): void {
    waiting.lines = lines;
    waiting.weight = lines.reduce((sum, line) => sum + weightOf(line), 0);
  }
}

import { must } from '../lib/assert.js';
import type { Millis } from '../lib/clock.js';
import { limits } from '../lib/limits.js';
import { gathered, sizeOf } from '../lib/pieces.js';
import type { RaftCore } from './core.js';
import { entryBytes, type Entry, type Snapshot } from './messages.js';
import type { Compaction, RaftNodeOptions } from './node-options.js';

type Options = Pick<RaftNodeOptions<unknown>, 'stateMachine' | 'storage' | 'snapshotEntries' | 'clock' | 'log'>;

/**
 * Compacts the raft log: replaces its beginning with a snapshot of the state machine. The snapshot is encoded
 * concurrently with the driver's loop (node.ts), so that commits continue. The loop stores it between two of its own
 * writes.
 */
export class Compactor {
  readonly #options: Options;
  readonly #core: RaftCore;
  #figures: Compaction;
  /** Bytes of entries applied since the last snapshot. */
  #grown = 0;
  /** When the snapshot in progress was captured. */
  #began: Millis | undefined;
  #encoded: Snapshot | undefined;

  constructor(options: Options, core: RaftCore, stored: Snapshot) {
    this.#options = options;
    this.#core = core;
    this.#figures = { count: 0, took: 0, bytes: sizeOf(stored.data) };
  }
  get figures(): Compaction {
    return this.#figures;
  }
  noteApplied(entry: Entry): void {
    this.#grown += entryBytes(entry);
  }
  noteRestored(): void {
    this.#grown = 0;
  }

  isDue(applied: number): boolean {
    if (this.#began !== undefined) return false;
    const { snapshotEntries: asked } = this.#options;
    const snapshotEntries = (typeof asked === 'function' ? asked() : asked) || limits.raft_snapshot_entries;
    const behind = applied - this.#core.snapshotIndex; // negative until a received snapshot is applied
    return behind >= snapshotEntries || (behind > 0 && this.#grown >= limits.raft_snapshot_bytes);
  }
  /**
   * Captures the state machine at once, which must be exactly at `applied`. Resolves when the snapshot can be stored.
   */
  async take(applied: Pick<Snapshot, 'index' | 'term'>): Promise<void> {
    const { clock, stateMachine } = this.#options;
    const membership = this.#core.membershipAt(applied.index);
    this.#grown = 0;
    this.#began = clock.monotonic();
    const data = await gathered(stateMachine.snapshot());
    this.#encoded = { ...applied, ...membership, data };
  }
  get isEncoded(): boolean {
    return this.#encoded !== undefined;
  }
  /** Stores the encoded snapshot, unless a newer one has arrived from the leader. No Ready may be in progress. */
  async store(): Promise<void> {
    const { storage, clock, log } = this.#options;
    const began = must(this.#began, 'a snapshot under way');
    const snapshot = must(this.#encoded, 'an encoded snapshot');
    this.#began = this.#encoded = undefined;
    if (snapshot.index <= this.#core.snapshotIndex) return;
    this.#core.beginCompaction();
    await storage.compact(snapshot);
    this.#core.compact(snapshot);
    const { count, took } = this.#figures;
    const bytes = sizeOf(snapshot.data);
    this.#figures = { count: count + 1, took: took + clock.monotonic() - began, bytes };
    log.info({ index: snapshot.index, bytes }, 'compacted the raft log');
  }
}

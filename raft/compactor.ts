import { must } from '../lib/assert.js';
import type { Millis } from '../lib/clock.js';
import { limits } from '../lib/limits.js';
import { collectPieces, countPiecesBytes } from '../lib/pieces.js';
import type { RaftCore } from './core.js';
import { getEntrySize, type RaftLogEntry, type RaftSnapshot } from './messages.js';
import type { CompactionStats, RaftNodeOptions } from './node-options.js';

type CompactorOptions = Pick<
  RaftNodeOptions<unknown>,
  'stateMachine' | 'storage' | 'snapshotEntries' | 'clock' | 'log'
>;

/**
 * Compacts the raft log: replaces its beginning with a snapshot of the state machine. The raft member's main loop
 * (node.ts) writes the log. The snapshot is encoded concurrently with that loop, so that commits continue. The loop
 * then stores the snapshot between two of its own writes. A snapshot's data is a list of buffers ("pieces").
 */
export class Compactor {
  readonly #options: CompactorOptions;
  readonly #core: RaftCore;
  #stats: CompactionStats;
  /** Bytes of entries applied since the last snapshot. */
  #bytesSinceSnapshot = 0;
  /** When the snapshot in progress was captured. */
  #startedAt: Millis | undefined;
  #encoded: RaftSnapshot | undefined;

  constructor(options: CompactorOptions, core: RaftCore, stored: RaftSnapshot) {
    this.#options = options;
    this.#core = core;
    this.#stats = { count: 0, took: 0, bytes: countPiecesBytes(stored.data) };
  }
  get stats(): CompactionStats {
    return this.#stats;
  }
  recordApplied(entry: RaftLogEntry): void {
    this.#bytesSinceSnapshot += getEntrySize(entry);
  }
  recordRestored(): void {
    this.#bytesSinceSnapshot = 0;
  }

  isDue(appliedIndex: number): boolean {
    if (this.#startedAt !== undefined) return false;
    const { snapshotEntries: configured } = this.#options;
    const snapshotEntries =
      (typeof configured === 'function' ? configured() : configured) || limits.raft_snapshot_entries;
    const entriesSinceSnapshot = appliedIndex - this.#core.snapshotIndex; // negative until a received snapshot is applied
    return (
      entriesSinceSnapshot >= snapshotEntries ||
      (entriesSinceSnapshot > 0 && this.#bytesSinceSnapshot >= limits.raft_snapshot_bytes)
    );
  }
  /**
   * Captures the state machine at once, which must be exactly at `applied`. Resolves when the snapshot can be stored.
   */
  async takeSnapshot(applied: Pick<RaftSnapshot, 'index' | 'term'>): Promise<void> {
    const { clock, stateMachine } = this.#options;
    const membership = this.#core.membershipAt(applied.index);
    this.#bytesSinceSnapshot = 0;
    this.#startedAt = clock.monotonic();
    const data = await collectPieces(stateMachine.snapshot());
    this.#encoded = { ...applied, ...membership, data };
  }
  get isEncoded(): boolean {
    return this.#encoded !== undefined;
  }
  /**
   * Stores the encoded snapshot, unless a newer one has arrived from the leader. The main loop must not be writing
   * meanwhile.
   */
  async store(): Promise<void> {
    const { storage, clock, log } = this.#options;
    const startedAt = must(this.#startedAt, 'a snapshot under way');
    const snapshot = must(this.#encoded, 'an encoded snapshot');
    this.#startedAt = this.#encoded = undefined;
    if (snapshot.index <= this.#core.snapshotIndex) return;
    this.#core.beginCompaction();
    await storage.compact(snapshot);
    this.#core.compact(snapshot);
    const { count, took } = this.#stats;
    const bytes = countPiecesBytes(snapshot.data);
    this.#stats = { count: count + 1, took: took + clock.monotonic() - startedAt, bytes };
    log.info({ index: snapshot.index, bytes }, 'compacted the raft log');
  }
}

import { assert, must } from '../lib/assert.js';
import type { BufferList } from '../lib/pieces.js';
import type { StoredRaftState } from '../raft/core.js';
import type { RaftLogEntry, HardState, RaftSnapshot } from '../raft/messages.js';
import type { StorageWrite } from '../raft/storage.js';
import type { Dice } from './dice.js';

/** One write: the data of a Ready, or a snapshot of the member's own state that replaces the entries it covers. */
export type Batch = StorageWrite | { readonly compact: RaftSnapshot };

/**
 * A line of the journal on disk. `left` counts the following lines of the same batch, so that an incomplete batch is
 * recognised.
 */
interface Line {
  readonly batch: Batch;
  readonly left: number;
}

/**
 * One member's disk, as RaftStorage describes it, but with separate steps for writing and syncing. A crash can lose
 * unsynced data completely or in part. An incomplete batch is then dropped as a whole.
 */
export class SimDisk implements StoredRaftState {
  hardState: HardState;
  snapshot: RaftSnapshot;
  readonly entries: RaftLogEntry[] = [];
  /** Written but not synced. */
  #cache: Line[] = [];

  /**
   * Creates the disk of a member of a new group, or without `group` that of a joining member. The state is the same as
   * in `raft/bootstrap.ts`.
   */
  constructor(group?: { readonly members: readonly string[]; readonly machine: BufferList }) {
    const [at, members, data] = group ? [1, group.members, group.machine] : [0, [], []];
    this.hardState = { term: at, vote: '', commit: at };
    this.snapshot = { index: at, term: at, members, data };
  }
  get last(): number {
    return this.snapshot.index + this.entries.length;
  }
  /** Considers only synced entries. Returns undefined for entries that a snapshot covers or that do not exist. */
  termAt(index: number): number | undefined {
    if (index === this.snapshot.index) return this.snapshot.term;
    return this.entries[index - this.snapshot.index - 1]?.term;
  }
  write(batch: Batch): void {
    const lines = 'compact' in batch ? 2 : 1 + batch.entries.length;
    for (let left = lines - 1; left >= 0; left--) this.#cache.push({ batch, left });
  }
  sync(): void {
    for (const { batch, left } of this.#cache) if (left === 0) this.#put(batch);
    this.#cache = [];
  }
  /** Keeps a random part of the unsynced data, which the operating system has written by itself. */
  crash(dice: Dice): void {
    this.#cache.length = dice.between(0, this.#cache.length);
    this.sync();
  }
  #put(batch: Batch): void {
    if ('compact' in batch) return this.#compact(batch.compact);
    const { hardState, snapshot, entries } = batch;
    if (hardState) this.hardState = hardState;
    if (snapshot) {
      this.snapshot = snapshot;
      this.entries.length = 0;
    }
    const [first] = entries;
    if (!first) return;
    const kept = first.index - this.snapshot.index - 1;
    assert(kept >= 0 && kept <= this.entries.length, `entry ${first.index} follows what is stored, up to ${this.last}`);
    this.entries.length = kept;
    for (const entry of entries) this.entries.push(entry);
  }
  #compact(snapshot: RaftSnapshot): void {
    const covered = snapshot.index - this.snapshot.index;
    must(this.entries[covered - 1], `the entry that snapshot ${snapshot.index} ends with`);
    this.entries.splice(0, covered);
    this.snapshot = snapshot;
  }
}

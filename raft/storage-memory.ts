import type { StoredRaftState } from './core.js';
import type { RaftSnapshot } from './messages.js';
import type { RaftStorage, StorageWrite } from './storage.js';

/** A raft log in memory, for tests and the simulator. Like a disk, it outlives the member that uses it. */
export class MemoryStorage implements RaftStorage {
  readonly dir = 'memory';
  #stored: StoredRaftState | undefined;

  async load(): Promise<StoredRaftState | undefined> {
    return Promise.resolve(this.#stored);
  }
  async save({ hardState, snapshot, entries }: StorageWrite): Promise<void> {
    const empty = {
      hardState: { term: 0, vote: '', commit: 0 },
      snapshot: { index: 0, term: 0, members: [], data: [] },
    };
    const old = this.#stored ?? { ...empty, entries: [] };
    const kept = snapshot ? [] : old.entries;
    const first = entries[0];
    this.#stored = {
      hardState: hardState ?? old.hardState,
      snapshot: snapshot ?? old.snapshot,
      entries: first ? [...kept.filter((entry) => entry.index < first.index), ...entries] : kept,
    };
    return Promise.resolve();
  }
  async compact(snapshot: RaftSnapshot): Promise<void> {
    if (this.#stored) {
      const entries = this.#stored.entries.filter((entry) => entry.index > snapshot.index);
      this.#stored = { ...this.#stored, snapshot, entries };
    }
    return Promise.resolve();
  }
  async close(): Promise<void> {
    return Promise.resolve();
  }
}

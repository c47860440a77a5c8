import type { StoredRaftState } from './core.js';
import type { RaftLogEntry, HardState, RaftSnapshot } from './messages.js';

export interface StorageWrite {
  readonly hardState?: HardState | undefined;
  /** Replaces the whole log, including all entries. */
  readonly snapshot?: RaftSnapshot | undefined;
  /** Consecutive entries. They replace all stored entries from the first one's index on. */
  readonly entries: readonly RaftLogEntry[];
}

/**
 * One member's log on disk. Each write is atomic, and durable when its promise resolves. A write must not begin before
 * the previous one has ended. After a failed write, the stored state is unknown and the member must restart.
 */
export interface RaftStorage {
  /** Location of the log, for error messages. */
  readonly dir: string;
  /**
   * Opens the log and reads all of it. Returns undefined if nothing was ever written. Throws RAFT_STORAGE_CORRUPT,
   * RAFT_STORAGE_IN_USE, RAFT_STORAGE_UNUSABLE.
   */
  load(): Promise<StoredRaftState | undefined>;
  save(write: StorageWrite): Promise<void>;
  /** Stores a snapshot of the state machine, and removes the entries up to its index. Later entries remain. */
  compact(snapshot: RaftSnapshot): Promise<void>;
  close(): Promise<void>;
}

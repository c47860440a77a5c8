import type { BufferList } from '../lib/pieces.js';

/**
 * The state that raft replicates. It is deterministic: the same entries in the same order
 * produce the same state and results on every member.
 */
export interface StateMachine<Result> {
  /**
   * Applies one committed entry. `index` increases with each call, but may skip numbers, since raft's own entries are
   * not passed on.
   */
  apply(index: number, data: Uint8Array): Result;
  /**
   * Whether `apply` can read this command. The leader checks forwarded commands with it. A committed entry that cannot
   * be applied would stop every member, even after a restart. Default: all commands are accepted.
   */
  accepts?(data: Uint8Array): boolean;
  /**
   * Captures the whole state up to the last applied entry, in the format that `restore` reads. The call must be cheap,
   * and so must producing each chunk. Raft reads the chunks once, over many turns of the event loop, while it applies
   * further entries.
   */
  snapshot(): Iterable<Uint8Array>;
  /**
   * Replaces the whole state. The chunk boundaries may differ from those of `snapshot`. Raft makes no other call but
   * `accepts` until this resolves.
   */
  restore(index: number, snapshot: BufferList): Promise<void>;
}

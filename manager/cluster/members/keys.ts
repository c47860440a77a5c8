import type { Cipher } from '../../../lib/cipher.js';

/**
 * The keys that encrypt a manager's files. In a cluster with autolock, someone who has the host's disk but not the
 * unlock key can read none of the files.
 */
export interface ManagerKeys {
  /** Encrypts the raft log, with the "log key". */
  readonly cipher: Cipher;
  /**
   * Encrypts this manager's files so that only `unlockKey` (32 bytes) opens them. With undefined, they open without an
   * unlock key. A change also creates a new log key, since anyone who knew the old unlock key may know the old log key.
   *
   * `version` is the raft index of the cluster object that has `unlockKey`. A call with an older index than the
   * previous call changes nothing. Resolves, once the change is durable, to whether anything changed.
   */
  lockWith(unlockKey: Uint8Array | undefined, version: number): Promise<boolean>;
}

import type { Cipher } from '../../../lib/cipher.js';

/**
 * The keys that encrypt ("seal") a manager's files. In a cluster with autolock, someone who has the host's disk but not
 * the unlock key can read none of the files.
 */
export interface ManagerKeys {
  /** Seals the raft log. */
  readonly cipher: Cipher;
  /**
   * Seals this manager's files so that only `unlockKey` (32 bytes) opens them, or without any unlock key if it is
   * undefined. A change also creates a new key for the log, since anyone who knew the old unlock key may know the old
   * log key. Resolves when the change is durable, to whether anything changed. `version`: the index of the cluster
   * object with this key. An index older than the last one changes nothing.
   */
  lockWith(unlockKey: Uint8Array | undefined, version: number): Promise<boolean>;
}

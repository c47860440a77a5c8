/**
 * The calls of the backup method `freeze`. A node keeps a private copy of each such volume. In a round, it refreshes
 * the copy while the tasks run, and then completes it while they are frozen. `backup-store` backs the copy up.
 */
import type { Millis } from '../../../lib/clock.js';

export interface FreezeVolume {
  name: string;
  /** The volume must have this mark, unless it is "". */
  mark: string;
  /** Set if the volume stands for this path of the host. */
  folder?: string | undefined;
  /**
   * Set if the copy is for the built-in target. It then counts in the node's `BackupBudget`, calls throw
   * an error if it does not fit, and the node removes it when the disk fills.
   */
  isBudgeted?: boolean;
}

/** The size of a private copy. */
export interface PrivateCopySize {
  bytes: number;
  files: number;
}

/** A private copy that has the volume's files of one moment. */
export interface FrozenCopy extends PrivateCopySize {
  /** Random. The copy has this id until the node next writes to it. */
  id: string;
}

/**
 * The bytes that are exchanged during a `coordinated` call of `freeze-copy`, in this order. The leader may send other
 * bytes as heartbeats, and must do so until `freeze`.
 */
export const FREEZE_SIGNALS = {
  /** From the node: it can freeze without further delay. */
  ready: 'r',
  /** From the leader: all nodes are ready. */
  freeze: 'g',
  /** From the node: all of its writers are frozen. */
  frozen: 'f',
  /** From the leader: the writers of all nodes are frozen. The node thaws once its copies are complete. */
  thaw: 't',
} as const;

export interface FreezeCalls {
  /**
   * Returns the size of the files that have changed within the last `period`, which a freeze may have to read. That is
   * 0 on a file system with reflinks. It copies nothing.
   */
  'freeze-measure': { request: { volume: FreezeVolume; period: Millis }; result: { bytes: number } };
  /**
   * Updates a volume's private copy while its tasks run, or creates it. Throws FREEZE_TOO_LARGE if no freeze of
   * `maxFreeze` could complete the copy, FREEZE_NO_SPACE, FREEZE_UNSUPPORTED, BACKUP_VOLUME_MISSING or VOLUME_MISSING.
   */
  'freeze-refresh': {
    request: { volume: FreezeVolume; maxFreeze: Millis };
    /** `unchanged` is the id of the last frozen copy, if the volume still equals it. That copy can be stored again. */
    result: PrivateCopySize & { unchanged?: string };
  };
  /**
   * Freezes all writers of the volumes together, completes the private copies, and thaws the writers. They are thawed
   * after `maxFreeze` at the latest, and the call then throws FREEZE_OVERTIME. Throws FREEZE_DISTURBED if a volume has
   * changed during the freeze, and the errors of `freeze-refresh`. After an error, no copy of this call can be stored.
   * The error is a `VolumeCallError` if one volume has caused it.
   *
   * With `coordinated`, the node exchanges FREEZE_SIGNALS with the leader, so that the writers of several nodes are all
   * frozen at one instant.
   */
  'freeze-copy': {
    request: { volumes: FreezeVolume[]; maxFreeze: Millis; coordinated: boolean };
    /** `copies` are in the order of `volumes`. `pause` is 0 if no writer was running. */
    result: { copies: FrozenCopy[]; pause: Millis };
  };
  /** Removes the private copies of all volumes but those named in `keep`. */
  'freeze-clean': { request: { keep: string[] }; result: object };
}

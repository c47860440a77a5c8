/**
 * The web UI's data about backup sets. It is stored in a backup target, such as an S3 bucket, and can be restored in
 * place, as a copy under another name, or as a temporary copy for a test.
 */
import type { BackupSet, StackOperation } from '../../proto/types.js';
import type { CallSignature } from './messages.js';
import type { DataOperationSummary } from './volumes.js';

/**
 * A stack that is backed up, since its stack file has a top-level `x-backup`. A time or a schedule is "" if there is
 * none.
 */
export interface ProtectedStack {
  name: string;
  policy: { target: string; schedule: string; nextAt: string; keep: string; testSchedule: string; excluded: string[] };
  /** That of the volumes without their own. */
  method: string;
  /** Why the last round of the method `freeze` was given up, or "". */
  givenUp: string;
  lastGood: { id: string; time: string; bytes: number } | null;
  /** Names of the nodes that keep the last good default set, or one of its volumes. */
  holders: string[];
  /** The bytes that the backups of its volumes upload in a day. Null until that has been measured. */
  dailyUpload: number | null;
  /**
   * The time of the last backup if it is "suspect", or else "". A suspect backup's data has shrunk so much that it does
   * not count as good.
   */
  suspectAt: string;
  /** The last set, if it lacks volumes. `missing` has their ids. */
  partial: { time: string; missing: string[] } | null;
  testedAt: string;
  hasFailedTest: boolean;
  /** Only the number. The problems themselves are in the `health` of the cluster summary (picture.ts). */
  problemCount: number;
}

export interface BackupSetOperation extends DataOperationSummary {
  kind: StackOperation['kind'];
  /** The stack that the operation works on. For a copy or a restore test, it differs from `source`. */
  stack: string;
  /** The stack that was backed up in the set. */
  source: string;
  isCancellable: boolean;
}

export interface BackupSetsStatus {
  stacks: ProtectedStack[];
  underWay: BackupSetOperation[];
  /** The newest first. */
  history: BackupSetOperation[];
}

/**
 * `revision` is the number of the stack's version that was backed up, and `release` is the name that a user gave to
 * that version.
 */
export interface StoredBackupSet extends Pick<
  BackupSet,
  'id' | 'stack' | 'target' | 'time' | 'revision' | 'release' | 'bytes' | 'suspect'
> {
  /** The id of the cluster that created the set. */
  cluster: string;
  /** Whether another cluster created the set. */
  isForeign: boolean;
  /** The ids of the volumes that the set lacks. */
  missing: string[];
  /** The holder of one of its volumes is down, or has lost that backup. */
  isUnreachable?: boolean;
  /** Why it outlives the schedule, and until when. */
  pin?: string;
}

/** "" selects all stacks. */
type StackFilter = { stack: string };

export interface BackupSetCalls {
  /** The operations of a stack include those on its copies. */
  'sets.status': CallSignature<StackFilter, BackupSetsStatus>;
  /** Slow, since a node must read the backup target. Returns the newest set first. */
  'sets.stored': CallSignature<StackFilter, { sets: StoredBackupSet[]; errors: string[] }>;
}

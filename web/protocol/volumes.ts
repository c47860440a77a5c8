/** The web UI's data about the local volumes that the managers track. Several nodes may have a copy of a volume. */
import type { CopySummary } from '../../model/volume/copy-status.js';
import type { BackupPolicy, VolumeCopy, VolumeOperation } from '../../proto/types.js';
import type { CallSignature, EmptyRequest } from './messages.js';

export interface VolumeSummary {
  /** The volume's name, followed by "@…" if several volumes have that name. Health problems and URLs use this id. */
  id: string;
  /** The node with the true copy. Null if the next task will choose the node. */
  home: VolumeNodeLocation | null;
  /** Whether the true copy has disappeared from its node. */
  isMissing: boolean;
  /** Whether the volume has a driver or options, so that every node may reach its data. */
  hasDriver: boolean;
  isInUse: boolean;
  /** The services whose tasks must run on the node with the true copy, or that have a task using it. */
  services: string[];
  /**
   * The other copies. `stale`: another copy has replaced it. `split`: it may have data that the true copy lacks.
   * `copied`: a user copied it there. `setAsideAs` is the name under which the node keeps the copy, if it was renamed.
   */
  copies: (VolumeNodeLocation & CopySummary & { state: VolumeCopy['state']; since: string; setAsideAs: string })[];
  /** The operation in progress. */
  operation: DataOperationSummary | null;
  hasBackups: boolean;
  /** "" if there is no backup. */
  lastBackupAt: string;
}

export interface VolumeNodeLocation {
  /** The node's name, or its id if it was removed. */
  node: string;
  standing: 'up' | 'down' | 'removed';
}

/** An operation on stored data, such as a move, a backup or a restore. */
export interface DataOperationSummary extends Pick<VolumeOperation, 'id' | 'automatic'> {
  kind: VolumeOperation['kind'] | 'switchover' | 'failover';
  /**
   * `suspect`: the operation stored a backup that was empty or had shrunk, and so does not count as good. `partial`: it
   * stored a backup set that lacks volumes.
   */
  state: VolumeOperation['state'] | 'suspect' | 'partial';
  requestedAt: string;
  /** What the operation is doing, or how it ended. */
  text: string;
  /** The completed fraction, from 0 to 1. Null if unknown. */
  share: number | null;
}

/** A time range in which any moment can be restored. */
export interface RestorableTimeRange {
  from: string;
  until: string;
}

export interface VolumeDetail extends VolumeSummary {
  /** The reference that commands and actions use for the volume. */
  ref: string;
  tasks: { id: string; name: string }[];
  /**
   * What the volume's tasks do if its node is lost: wait for it, or start on another node, with a restored backup or
   * with an empty volume.
   */
  onLoss: 'wait' | 'restore' | 'empty';
  /**
   * The backup policy, without its commands, which may contain a password. `target` is the storage for the backups,
   * `method` is how the data is read (such as with the tasks stopped, or by a dump), and `keep` says which backups are
   * retained.
   */
  policy: (Pick<BackupPolicy, 'target' | 'method' | 'schedule'> & { keep: string; nextAt: string }) | null;
  /** Whether a stack's backup sets include the volume, so that it needs no schedule of its own. */
  isInStackBackup: boolean;
  lastBackupBytes: number;
  /** Names of the nodes that keep the last good default backup. */
  backupHolders: string[];
  /** In bytes. Null until it has been measured. */
  dailyUpload: number | null;
  /** In milliseconds. 0 unless the method `freeze` has measured it. */
  lastFreeze: number;
  /** Whether its PostgreSQL gets base backups instead of that method. */
  hasOutgrownFreeze: boolean;
  /** Why the last round of that method was given up, or "". */
  givenUp: string;
  /** Why the data in the last good backup may be older than the backup, or "". */
  backupCaveat: string;
  /** Set if the last backup is too small to count as good. */
  suspectBackup: { at: string; bytes: number } | null;
  checkedAt: string;
  testedAt: string;
  hasFailedTest: boolean;
  /** The schedule of restore tests. Null if there is none. */
  tests: { schedule: string; nextAt: string } | null;
  /**
   * The state of PostgreSQL's WAL archiving. Null if the backup method has none. `span` is null until there is a base
   * backup.
   */
  log: { span: RestorableTimeRange | null; receivedUntil: string } | null;
  /**
   * The second PostgreSQL server that replicates the volume's database. Null if the volume has no `x-standby` in its
   * stack file.
   */
  standby: StandbySummary | null;
  /** The operations that have ended, the newest first. */
  history: DataOperationSummary[];
}

export interface StandbySummary {
  /** The standby's node. Null if there is currently no standby. */
  place: VolumeNodeLocation | null;
  state: string;
  /** "" if unknown. */
  lag: string;
  failovers: number;
  switchovers: number;
}

export interface VolumeBackupSummary {
  id: string;
  time: string;
  kind: string;
  bytes: number;
  node: string;
  /** Whether the backup was empty or had shrunk, and so does not count as good. */
  suspect: boolean;
}

export interface VolumeCalls {
  volumes: CallSignature<EmptyRequest, VolumeSummary[]>;
  volume: CallSignature<{ name: string }, VolumeDetail>;
  /** Slow, since a node must read the backup repository. Returns the newest backup first. */
  'volume.backups': CallSignature<
    { id: string },
    { backups: VolumeBackupSummary[]; spans: RestorableTimeRange[]; errors: string[] }
  >;
}

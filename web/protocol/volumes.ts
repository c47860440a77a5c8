/** The local volumes of which the managers keep records. */
import type { BackupPolicy, VolumeCopy, VolumeOperation } from '../../proto/types.js';
import type { Call, Nothing } from './messages.js';

export interface VolumeSummary {
  /** Its name, with "@…" if several have that name. Troubles and addresses use it. */
  id: string;
  /** The node with the true copy. Null: the next task chooses one. */
  home: Place | null;
  /** The true copy is no longer on its node. */
  isMissing: boolean;
  /** Every node may reach its data. */
  hasDriver: boolean;
  isInUse: boolean;
  /** Those that are bound to the true copy, and those with a task on it. */
  services: string[];
  copies: (Place & { state: VolumeCopy['state']; since: string; setAsideAs: string })[];
  /** The one under way. */
  operation: Operation | null;
  hasBackups: boolean;
  /** "": there is none. */
  lastBackupAt: string;
}

export interface Place {
  /** The node's name, or its id if it was removed. */
  node: string;
  standing: 'up' | 'down' | 'removed';
}

export interface Operation extends Pick<VolumeOperation, 'id' | 'automatic'> {
  kind: VolumeOperation['kind'] | 'switchover' | 'failover';
  /** `suspect`: it has stored a backup that does not count. */
  state: VolumeOperation['state'] | 'suspect';
  requestedAt: string;
  /** What it is doing, or how it has ended. */
  text: string;
  /** From 0 to 1. Null: not known. */
  share: number | null;
}

/** A restore can go back to any moment in it. */
export interface Span {
  from: string;
  until: string;
}

export interface VolumeDetail extends VolumeSummary {
  /** How commands and actions name it. */
  ref: string;
  tasks: { id: string; name: string }[];
  onLoss: 'wait' | 'restore' | 'empty';
  /** Without its commands, which may hold a password. */
  policy: (Pick<BackupPolicy, 'target' | 'method' | 'schedule'> & { keep: string; nextAt: string }) | null;
  lastBackupBytes: number;
  /** The last backup, if it is too small to count. */
  suspectBackup: { at: string; bytes: number } | null;
  checkedAt: string;
  testedAt: string;
  hasFailedTest: boolean;
  /** Null: it has no schedule for tests of its restore. */
  tests: { schedule: string; nextAt: string } | null;
  /** Null: its method keeps no log. `span` is null until the log has a base backup. */
  log: { span: Span | null; receivedUntil: string } | null;
  /** Null: it has no `x-standby`. */
  standby: Standby | null;
  /** The operations that have ended, the newest first. */
  history: Operation[];
}

export interface Standby {
  /** Null: there is none at present. */
  place: Place | null;
  state: string;
  /** "": not known. */
  lag: string;
  failovers: number;
  switchovers: number;
}

export interface Backup {
  id: string;
  time: string;
  kind: string;
  bytes: number;
  node: string;
  /** It was empty or had shrunk, so it does not count. */
  suspect: boolean;
}

export interface VolumeCalls {
  volumes: Call<Nothing, VolumeSummary[]>;
  volume: Call<{ name: string }, VolumeDetail>;
  /** Slow, since a node reads the repository. The newest first. */
  'volume.backups': Call<{ id: string }, { backups: Backup[]; spans: Span[]; errors: string[] }>;
}

/** What the leader needs of a method of backups. methods.ts lists them. */
import type { BackupSource, ContainerCommand } from '../../../model/volume/calls/backup.js';
import type { ResultOf } from '../../../model/volume/calls/calls.js';
import type { ArchiveStatus, BackupPolicy, Task, Volume } from '../../../proto/types.js';

export interface Occasion {
  volume: Volume;
  policy: BackupPolicy;
  /** Returns the command for the task of the policy's service. Throws BACKUP_IMPOSSIBLE. */
  inTask: (command: string[]) => ContainerCommand;
  /** Returns what the archive of the log knows about the database in that task. Throws BACKUP_IMPOSSIBLE. */
  archive: () => ArchiveStatus;
  /** The password with which the database admits the receiver of its log, or "". */
  password: string;
}

export interface MethodDriver {
  /** For the progress of a backup. */
  step: string;
  /** Returns what a backup stores. Throws BACKUP_IMPOSSIBLE. */
  source(occasion: Occasion): BackupSource;
  /** Only a method that keeps the log of a database has one. */
  archiver?: Archiver;
}

/** The steps of archive/ that depend on the kind of database. Each can be repeated. They throw ARCHIVE_FAILED. */
export interface Archiver {
  /** With `settings`, it first makes the database admit the receiver, and keep its log for it. */
  examine(database: Database, settings?: ReplicationSettings): Promise<Report | { awaits: string }>;
  /** Undoes that. */
  release(database: Database): Promise<void>;
  /** Returns the command of a task that writes the log into `folder`, for as long as it runs. */
  receiver(plan: ReceiverPlan): string[];
}

export interface Database {
  task: Task;
  volume: Volume;
  /** Tells the present receiver from earlier ones. */
  receiver: string;
  /** Of the WAL that the chain is known to have, or "". */
  fingerprint: string;
  run(command: string[], input: string): Promise<ResultOf<'archive-command'>>;
}

export interface ReplicationSettings {
  password: string;
  /** As `max_log_size`. */
  logBytes: number;
  /** The log before this segment is no longer needed. "": as it is. */
  keepFrom: string;
}

export interface Report {
  /** A database with another one cannot continue the chain. */
  identity: string;
  /** For the tags of base backups. `system` stays the same until the database is created anew. */
  facts: Record<string, string>;
  /** Where the log ends. It changes with each write. */
  position: string;
  /** The same, or "" if it may be within a record, so that no replay could reach it. */
  recordEnd: string;
  /** Of the WAL up to `position`, or "". */
  fingerprint: string;
  /** Whether it has the WAL of `Database.fingerprint`. `unknown`: it has removed that segment. */
  history: 'same' | 'other' | 'unknown';
  /** The segment with that end, and the oldest one that the database still has. */
  segment: string;
  oldest: string;
  /** `current`: it has the log up to `position`. */
  receiver: 'absent' | 'behind' | 'current';
  port: number;
  /** How much log the database keeps at most. */
  logBytes: number;
  segmentBytes: number;
}

export interface ReceiverPlan extends Pick<Report, 'port' | 'logBytes' | 'segmentBytes'> {
  /** As `Database.receiver`. */
  name: string;
  host: string;
  passwordFile: string;
  folder: string;
  /** The segment to begin with, if the folder has none. */
  from: string;
}

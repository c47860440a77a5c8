/**
 * The interfaces that a backup method implements for the leader; methods.ts lists the implementations. A method is a
 * way to back up a volume, such as copying its files or dumping a database. The volume's backup policy selects it.
 *
 * A method with a `WalArchiver` also archives a database's WAL, which a "receiver" service streams to another node. A
 * "chain" is one unbroken history of WAL. A "fingerprint" is a checksum that shows whether a database has that same
 * history.
 */
import type { BackupSource, ContainerExecRequest } from '../../../model/volume/calls/backup.js';
import type { NodeCallResult } from '../../../model/volume/calls/calls.js';
import type { ArchiveStatus, BackupPolicy, Task, Volume } from '../../../proto/types.js';

export interface BackupSourceContext {
  volume: Volume;
  policy: BackupPolicy;
  /**
   * Wraps a command so that it runs in a task of the service that the backup policy names, by default the service that
   * has the policy. Throws BACKUP_IMPOSSIBLE.
   */
  inTask: (command: string[]) => ContainerExecRequest;
  /** Returns the status of the WAL archive for the database in that task. Throws BACKUP_IMPOSSIBLE. */
  archive: () => ArchiveStatus;
  /** The password with which the WAL receiver logs in to the database, or "". */
  password: string;
}

export interface BackupMethodDriver {
  /** The text that a backup shows as its progress. */
  step: string;
  /** Returns what a backup stores. Throws BACKUP_IMPOSSIBLE. */
  getSource(context: BackupSourceContext): BackupSource;
  /** Set only for methods that archive the WAL of a database. */
  archiver?: WalArchiver;
}

/** The archiving steps that depend on the kind of database. Each is idempotent, and may throw ARCHIVE_FAILED. */
export interface WalArchiver {
  /**
   * Reports the state of the database's WAL, or what it is still waiting for. With `settings`, first configures the
   * database to accept the receiver and to keep WAL for it.
   */
  examine(database: ArchivedDatabase, settings?: ReplicationSettings): Promise<DatabaseReport | { awaits: string }>;
  /** Undoes the configuration that `examine` has made. */
  release(database: ArchivedDatabase): Promise<void>;
  /** Returns the command of a task that writes the WAL into `folder`, for as long as it runs. */
  buildReceiverCommand(plan: ReceiverPlan): string[];
}

export interface ArchivedDatabase {
  task: Task;
  volume: Volume;
  /** The name of the current receiver's session in the database, which distinguishes it from earlier receivers. */
  receiver: string;
  /** The fingerprint of the WAL that the chain is known to have, or "" if none is known. */
  fingerprint: string;
  run(command: string[], input: string): Promise<NodeCallResult<'archive-command'>>;
}

export interface ReplicationSettings {
  password: string;
  /** How many bytes of WAL the database may keep for the receiver: the backup policy's `max_log_size`. */
  logBytes: number;
  /** The WAL before this segment is no longer needed. "" leaves the retention unchanged. */
  keepFrom: string;
}

export interface DatabaseReport {
  /** Identifies the database. A database with another identity cannot continue the chain. */
  identity: string;
  /**
   * Values with which base backups are tagged. The value under the key `system` stays the same until the database is
   * recreated.
   */
  facts: Record<string, string>;
  /** Where the WAL ends. It changes with each write. */
  position: string;
  /** Equal to `position`, or "" if `position` may lie in the middle of a WAL record, where no replay could stop. */
  recordEnd: string;
  /** The fingerprint of the WAL up to `position`, or "". */
  fingerprint: string;
  /**
   * Whether the database has the WAL that `ArchivedDatabase.fingerprint` describes. `unknown` means that the database
   * has already removed that WAL segment.
   */
  history: 'same' | 'other' | 'unknown';
  /** The segment that contains `position`, and the oldest segment that the database still has. */
  segment: string;
  oldest: string;
  /** The state of the receiver. `current` means that it has the WAL up to `position`. */
  receiver: 'absent' | 'behind' | 'current';
  port: number;
  /** How many bytes of WAL the database keeps at most. */
  logBytes: number;
  segmentBytes: number;
}

export interface ReceiverPlan extends Pick<DatabaseReport, 'port' | 'logBytes' | 'segmentBytes'> {
  /** The receiver's session name, as in `ArchivedDatabase.receiver`. */
  name: string;
  host: string;
  passwordFile: string;
  folder: string;
  /** The segment to begin with, if the folder has none. */
  from: string;
}

/**
 * The types of the calls by which a manager has a node run restic, the backup program. Each call has a JSON request and
 * result, and may stream bytes to the node (its upload) or back (its download). Each call returns or throws within its
 * timeout.
 *
 * Backups are stored at a target (S3, SFTP or a folder), with one restic repository for each volume. A snapshot counts
 * as a backup only after the leader has confirmed it. "Set" always means a backup set: the backup of a whole stack. A
 * restore first fills a staging volume, which no task sees.
 */
import type { BackupRetention, BackupStatus, BackupTargetSpec, Config, Secret, Task } from '../../../proto/types.js';
import type { HeldLocation, RepositoryGrant } from './holder.js';

/** One restic repository. Its address is derived from these fields. */
export interface ResticRepository {
  /** Includes the credentials. */
  target: BackupTargetSpec;
  clusterId: string;
  /** `Volume.id`, or MANAGERS_VOLUME_ID for the backups of the managers' own state. */
  volumeId: string;
  /**
   * Set for a repository of the built-in target. Of `target`, only the password and the image then count. Calls may
   * throw HOLDER_FULL and HOLDER_AWAY.
   */
  held?: HeldLocation | undefined;
  grant?: RepositoryGrant | undefined;
}

/**
 * A "pool" is a named group of restic containers that a node keeps running between calls. Calls that name the same pool
 * may reuse each other's containers. If one stays, the result has `pooled: true`, and the caller must finish
 * with `backup-close-pool`.
 */
export interface PooledRequest {
  pool?: string | undefined;
}

export interface DeferrableRequest {
  /** No user and no task waits for the call, so it may wait for as long as the node's memory is short. */
  isDeferrable?: boolean;
}

/** A command in a running container of a task. */
export interface ContainerExecRequest {
  containerId: string;
  command: string[];
}

/**
 * A base backup of a PostgreSQL database, onto which its WAL can be replayed. Each field except `ended` is stored as a
 * snapshot tag.
 */
export interface BaseBackup {
  /** The id of the unbroken WAL history that the backup belongs to. */
  chain: string;
  /** The first WAL segment that the backup needs. */
  first: string;
  /** The major version of the database. */
  version: string;
  /** The database's system identifier, which changes when the database is initialized again. */
  system: string;
  /** The data directory in the container. */
  folder: string;
  /** The C library of the image, which affects how text is sorted. Older backups do not have it. */
  libc?: string;
  /** When the backup finished (RFC 3339). That is the earliest moment that it can restore. */
  ended: string;
}

export type BackupSource =
  /**
   * The files of a volume, which must be the copy identified by `mark`. With `atRest`, the call fails if a running
   * container mounts the volume. With `frozenCopy`, the files are read from the volume's private copy, and the call
   * throws FREEZE_DISTURBED unless that has this id (freeze.ts). With `folder`, the volume stands for that path of
   * the host, and only a container that can write there disturbs `atRest`.
   */
  | { kind: 'files'; volume: string; atRest: boolean; mark?: string; frozenCopy?: string; folder?: string | undefined }
  /** The output of a command, which must print something and exit with 0. */
  | ({ kind: 'dump' } & ContainerExecRequest)
  /**
   * Like `dump`, for a command that prints a base backup. `input` may be secret. Without an archive, `base` has only the
   * path of the data folder in the volume.
   */
  | ({ kind: 'base'; base: Omit<BaseBackup, 'ended'> | { path: string }; input?: string } & ContainerExecRequest)
  /** A backup of the managers' state, which is sent as the call's upload. */
  | { kind: 'upload' }
  /** The archive of a stack's backup set, which is sent as the call's upload. */
  | { kind: 'set' };

/**
 * The tags (named `set.NAME`) of a snapshot that belongs to a backup set. A backup set consists of a snapshot for each
 * volume, and an archive with the rest of the stack. The archive's snapshot has more tags than the others.
 */
export type BackupSetTags = { id: string; stack: string } & Record<string, string>;

/** The ids of all backup sets that a stack still has. */
export interface RetainedBackupSets {
  stack: string;
  ids: string[];
}

/** A complete backup: restic has exited with 0, and the leader has confirmed the snapshot. */
export interface StoredBackup {
  snapshot: string;
  /** RFC 3339. */
  time: string;
  kind: BackupSource['kind'];
  bytes: number;
  /**
   * For a volume with files that a deploy has uploaded: the size of the list of those files, which is stored beside the
   * data.
   */
  seedBytes?: number;
  /** The name of the node on which the backup was made. */
  node: string;
  /**
   * A counter of the volume, which rises whenever its data is replaced, or another node's copy becomes the one in use.
   */
  generation: number;
  /** The backup was empty or had shrunk, so it does not count as a good backup. */
  suspect?: true;
  /** Only set for a base backup with an archive. */
  base?: BaseBackup;
  /** For one without: the path of the data folder in the volume. */
  dataPath?: string;
  set?: BackupSetTags;
}

/**
 * How to turn a dump or a base backup into the files of a volume: a temporary container of the service, the "loader",
 * loads it.
 */
export interface RestoreLoader {
  /** A task of the service. It is the template for the loader's container, which has no network and is not a task. */
  task: Task;
  /** The task's volume that the staging volume replaces in the container. Defaults to the volume being restored. */
  volume?: string;
  /** The task's secrets and configs, with their data in base64. */
  secrets: { secret: Secret; data: string }[];
  configs: { config: Config; data: string }[];
  /**
   * A command that succeeds when the command `load`, which loads the backup, can run. If empty, the container's health
   * check is used.
   */
  ready: string[];
  load: string[];
}

/** The WAL to replay onto a base backup. */
export interface WalReplay {
  /** The snapshots of the WAL archive, in replay order. */
  parts: string[];
  /** Commits after this time (RFC 3339) are not replayed. If empty, all commits are replayed. */
  at: string;
}

export interface WalReplayResult {
  /** The time of the last replayed commit (RFC 3339). Empty if the WAL has no commit. */
  lastCommit: string;
  /**
   * The first segment that is missing from the middle of the WAL, where the replay has stopped. Empty if none is
   * missing.
   */
  missing: string;
  end: WalReplayEnd;
  /** What the user must know before clients use the data. */
  warning?: string;
}

export interface WalReplayEnd {
  /** The WAL position after the last record that was replayed. */
  reached: string;
  /**
   * The position of the last record in the fetched segments, which the replay had to pass. Empty if they have no
   * record.
   */
  lastRecord: string;
  /** Whether the WAL has a commit after the requested time (`WalReplay.at`), so the rest of the WAL does not matter. */
  isPastMoment: boolean;
}

export interface BackupCalls {
  /**
   * Opens the target's index (a repository that lists all other repositories) with the password, and writes to it. With
   * `create`, creates the index if it is missing.
   */
  'target-check': { request: { target: BackupTargetSpec; create: boolean }; result: { warnings: string[] } };
  /** Returns the repositories of all clusters, from the target's index. */
  'target-list': {
    request: PooledRequest & { target: BackupTargetSpec };
    result: { repositories: { clusterId: string; volumeId: string }[] };
  };
  /** Stores an unconfirmed snapshot. With `create`, creates the repository if it is missing. */
  'backup-store': {
    request: PooledRequest &
      DeferrableRequest & {
        repository: ResticRepository;
        create: boolean;
        source: BackupSource;
        node: string;
        generation: number;
        set?: BackupSetTags;
        /**
         * Makes the node wait for the caller's signal, so that the volume's tasks need not be stopped while restic's
         * container is started and removed. The steps are:
         *
         * 1. The node sends one byte once the container runs.
         * 2. The caller sends only heartbeats as its upload, and ends the upload to give the signal.
         * 3. The node reads the volume, and sends another byte.
         */
        onCue?: boolean;
        /**
         * The caller can send its upload again. So the node does not first look for locks, and throws REPOSITORY_LOCKED
         * even for a stale one. The caller then repeats the call without this flag.
         */
        isRepeatable?: boolean;
        before?: ContainerExecRequest;
        /**
         * A command that runs after the backup, as `before` runs before it. It also runs if the call fails, or its
         * connection ends.
         */
        after?: ContainerExecRequest;
      };
    /** `backups` is the result of `backup-list`, if the node had to list them anyway. */
    result: { snapshot: string; bytes: number; addedBytes: number; warnings: string[]; backups?: StoredBackup[] };
  };
  /**
   * Confirms a snapshot, which changes its id. Then deletes unconfirmed snapshots, and applies the retention `keep`. A
   * failure of these two steps is only a warning. With `suspect`, the snapshot is instead marked as suspect, and `keep`
   * applies only to suspect snapshots. A backup that belongs to a set is retained, unless `keptSets` shows that the set
   * is gone.
   */
  'backup-confirm': {
    request: PooledRequest & {
      repository: ResticRepository;
      snapshot: string;
      keep: BackupRetention;
      suspect?: boolean;
      keptSets?: RetainedBackupSets;
      /** The snapshots that stay, whatever `keep` says. */
      spared?: string[];
    };
    result: { backup: StoredBackup; warnings: string[]; disk?: BackupStatus['target_disk'] };
  };
  /** Returns the backups, oldest first. Suspect backups are only included on request. */
  'backup-list': {
    request: PooledRequest & {
      repository: ResticRepository;
      withSuspect?: boolean;
      /** For the built-in target: repositories that cannot be read are left out, since a new backup does not need them. */
      isForBackup?: boolean;
      /** For the built-in target: lists the repository in `held`, and not all that the volume has. */
      isOnlyHeld?: boolean;
    };
    result: { backups: StoredBackup[] };
  };
  /** Returns the size of the logs in a snapshot, as `LogSizeCounter` counts them. */
  'backup-measure-logs': {
    request: PooledRequest & { repository: ResticRepository; snapshot: string };
    result: { bytes: number };
  };
  /**
   * Counts all our snapshots, including unconfirmed ones. `stacks` are the stacks whose sets have a snapshot here, or
   * whose deletion has begun.
   */
  'backup-summary': {
    request: PooledRequest & { repository: ResticRepository };
    result: { snapshots: number; stacks: string[] };
  };
  /** Deletes all our snapshots and their data, in the repository and in its WAL archive. Either may be missing. */
  'backup-delete': { request: PooledRequest & { repository: ResticRepository; stack: string }; result: object };
  /** Sends the archive of a backup set as its download. */
  'backup-read': { request: PooledRequest & { repository: ResticRepository; snapshot: string }; result: object };
  /**
   * Sends a tar archive of one file or folder as its download, and before it the size as its progress. `path` begins
   * at the top of the volume.
   */
  'backup-extract': {
    request: PooledRequest & { repository: ResticRepository; snapshot: string; path: string };
    result: object;
  };
  /**
   * Asks the Redis in a task's container to save, and waits for it. `obstacle` is why it could not, or "". With
   * `neverSaves`, its own settings say that it must not.
   */
  'backup-save-memory': { request: { containerId: string }; result: { obstacle: string; neverSaves?: true } };
  /**
   * Removes the containers of a pool, and returns when none mounts a volume any more. With `keepsOne`, the pool will
   * get further calls, and must be closed again.
   */
  'backup-close-pool': { request: { pool: string; keepsOne?: boolean }; result: object };
  /** Returns the node's time, in RFC 3339. */
  'backup-clock': { request: Record<string, never>; result: { time: string } };
  /**
   * Frees unused space, and reads a part of the data, or all of it with `whole`. `damage` is "" if the check passes.
   * With `isBrief`, it does so only if files of the repository are missing.
   */
  'backup-check': {
    request: PooledRequest & DeferrableRequest & { repository: ResticRepository; whole?: boolean; isBrief?: boolean };
    result: { damage: string };
  };
  /**
   * Removes these snapshots of a held repository, and then all data that no snapshot needs. It also works while the
   * holder is over its budget. Snapshots that are missing are no error.
   */
  'backup-prune': {
    request: PooledRequest & DeferrableRequest & { repository: ResticRepository; forget: string[] };
    result: object;
  };
  /**
   * Fills a new staging volume with a backup, verifies it, and syncs it to disk. After a failure, nothing is left. A
   * dump needs `loader`, and so does a base backup with an archive. Without `replay`, a base backup is restored to the
   * moment at which it finished.
   */
  'backup-restore': {
    request: PooledRequest & {
      repository: ResticRepository;
      backup: StoredBackup;
      volume: string;
      staging: string;
      loader?: RestoreLoader;
      replay?: WalReplay;
      /**
       * Set for a restore test, whose staging volume is discarded. The restore then leaves free space on the disk, and
       * a database is started and queried. `query` may be "".
       */
      test?: { query: string };
    };
    /** `checked` is a sentence about what a test has found in the data. `hasEmptiedTables`: it has unlogged tables. */
    result: { bytes: number; replayed?: WalReplayResult; checked?: string; hasEmptiedTables?: boolean };
  };
}

/** Runs in a loader's container in place of the service's program, and exits on SIGTERM. */
export const IDLE_COMMAND = ['sh', '-c', 'trap exit TERM; while :; do sleep 3600 & wait; done'];

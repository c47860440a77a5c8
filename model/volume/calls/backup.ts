/** The calls that run restic on a node. Each returns or throws within the time that it is given. */
import type { BackupRetention, BackupTargetSpec, Config, Secret, Task } from '../../../proto/types.js';

/** One repository of restic. repository.ts has its address. */
export interface Repository {
  /** With its credentials. */
  target: BackupTargetSpec;
  clusterId: string;
  /** `Volume.id`, or MANAGERS. */
  volumeId: string;
}

/**
 * Calls that name the same pool may share their containers. The result then has `pooled: true`, and the caller ends
 * with `backup-close-pool`. A node before 0.17.0 ignores the name.
 */
export interface Pooled {
  pool?: string | undefined;
}

/** A command in a running container of a task. */
export interface ContainerCommand {
  containerId: string;
  command: string[];
}

/** A backup of a database, onto which its log can be replayed (archive.ts). Each field but `ended` is a tag. */
export interface Base {
  chain: string;
  /** It needs no segment of the log before this one. */
  first: string;
  /** The major version of the database. */
  version: string;
  /** What the database calls its data, until that is made again. */
  system: string;
  /** Where the container has the data. */
  folder: string;
  /** The C library of the image (model/image/libc.ts). Older backups do not have it. */
  libc?: string;
  /** RFC 3339: the first moment that it can restore. */
  ended: string;
}

export type BackupSource =
  /** The files of a volume, which must be the copy with `mark`. `atRest`: fails if a container with the volume runs. */
  | { kind: 'files'; volume: string; atRest: boolean; mark?: string }
  /** The output of a command, which must print something and end with 0. */
  | ({ kind: 'dump' } & ContainerCommand)
  /** The same, for a command that prints a base backup. `input` may be secret. An older node ignores it. */
  | ({ kind: 'base'; base: Omit<Base, 'ended'>; input?: string } & ContainerCommand)
  /** A backup of the managers, which follows as the upload of the call. */
  | { kind: 'upload' }
  /** The same for the archive of a stack's backup set. */
  | { kind: 'set' };

/** The tags `set.NAME` of a snapshot that belongs to a backup set. Its archive has more than its volumes. */
export type SetTags = { id: string; stack: string } & Record<string, string>;

/** All sets that a stack has. */
export interface KeptSets {
  stack: string;
  ids: string[];
}

/** A complete backup: its run has ended with 0, and the leader has confirmed it. */
export interface StoredBackup {
  snapshot: string;
  /** RFC 3339. */
  time: string;
  kind: BackupSource['kind'];
  bytes: number;
  /** Of the seed record beside the data of a project's folder. */
  seedBytes?: number;
  /** Name of the node on which it was made. */
  node: string;
  generation: number;
  /** It was empty or had shrunk. So it does not count as a good one. */
  suspect?: true;
  /** Only the kind `base` has it. */
  base?: Base;
  set?: SetTags;
}

/** How to turn a dump or a base backup into the files of a volume. */
export interface Loader {
  /** A task of the service, as the model for a container that has no network and is no task. */
  task: Task;
  /** The volume of the task that the staging volume stands for. Default: the one that is restored. */
  volume?: string;
  /** Those of the task, with their data in base64. */
  secrets: { secret: Secret; data: string }[];
  configs: { config: Config; data: string }[];
  /** Empty: the container's health check. */
  ready: string[];
  load: string[];
}

/** The log to replay onto a base backup. */
export interface Replay {
  /** Snapshots of the archive, in their order. */
  parts: string[];
  /** RFC 3339: nothing that was committed later is replayed. "": all of it is. */
  at: string;
}

export interface Replayed {
  /** RFC 3339. "": the log has none. */
  lastCommit: string;
  /** The first segment that the log lacks before its end. The replay has stopped there. "": it lacks none. */
  missing: string;
  /** A node below VERIFIED_LEVEL does not tell. */
  end?: ReplayEnd;
  /** What the user must know before clients use the data. */
  warning?: string;
}

export interface ReplayEnd {
  /** The WAL position after the last record that was replayed. */
  reached: string;
  /** Where the last record begins that the replay had to pass, by the fetched segments. "": they have none. */
  lastRecord: string;
  /** The WAL has a commit after the moment that was asked for, so the rest of it does not matter. */
  isPastMoment: boolean;
}

export interface BackupCalls {
  /** Opens the target's index with the password, and writes to it. `create`: makes the index if it is missing. */
  'target-check': { request: { target: BackupTargetSpec; create: boolean }; result: { warnings: string[] } };
  /** Returns the repositories of all clusters, from the target's index. */
  'target-list': {
    request: Pooled & { target: BackupTargetSpec };
    result: { repositories: { clusterId: string; volumeId: string }[] };
  };
  /** Stores a snapshot that does not count yet. `create`: makes the repository if it is missing. */
  'backup-store': {
    request: Pooled & {
      repository: Repository;
      create: boolean;
      source: BackupSource;
      node: string;
      generation: number;
      set?: SetTags;
      /**
       * Keeps the start and the removal of restic's container out of a pause. The node sends one byte when that runs,
       * waits for the end of the upload, reads the volume, and sends another byte. The upload has only heartbeats.
       */
      onCue?: boolean;
      before?: ContainerCommand;
      /** Also runs if the call fails, or its connection ends. */
      after?: ContainerCommand;
    };
    /** `backups`: as from `backup-list`, if the node has listed them anyway. */
    result: { snapshot: string; bytes: number; addedBytes: number; warnings: string[]; backups?: StoredBackup[] };
  };
  /**
   * Lets a snapshot count, which gives it another id. Then drops those that do not count, and applies `keep`. A failure
   * of these two is only a warning. `suspect`: it joins the suspect ones instead, and `keep` applies only to those. A
   * node below MARKS_LEVEL ignores that. A backup that belongs to a set stays, unless `keptSets` shows that this is gone.
   */
  'backup-confirm': {
    request: Pooled & {
      repository: Repository;
      snapshot: string;
      keep: BackupRetention;
      suspect?: boolean;
      keptSets?: KeptSets;
    };
    result: { backup: StoredBackup; warnings: string[] };
  };
  /** Oldest first. Suspect ones only on request, since an older leader would take them for good ones. */
  'backup-list': {
    request: Pooled & { repository: Repository; withSuspect?: boolean };
    result: { backups: StoredBackup[] };
  };
  /** Counts all our snapshots, also unconfirmed ones. `stacks`: whose sets have one, or whose deletion has begun. */
  'backup-summary': { request: Pooled & { repository: Repository }; result: { snapshots: number; stacks: string[] } };
  /** Deletes all our snapshots and their data, in the repository and in its WAL archive. Either may be missing. */
  'backup-delete': { request: Pooled & { repository: Repository; stack: string }; result: object };
  /** Sends the archive of a backup set as its download. */
  'backup-read': { request: Pooled & { repository: Repository; snapshot: string }; result: object };
  /** Removes the containers of a pool. */
  'backup-close-pool': { request: { pool: string }; result: object };
  /** Returns the node's time, in RFC 3339. */
  'backup-clock': { request: Record<string, never>; result: { time: string } };
  /** Frees unused space, and reads a part of the data, or with `whole` all. `damage` is "" if all is well. */
  'backup-check': { request: Pooled & { repository: Repository; whole?: boolean }; result: { damage: string } };
  /**
   * Fills a new staging volume (staging.ts) with a backup, verifies it, and writes it to the disk. After a failure,
   * nothing is left. All kinds but `files` need `loader`. Without `replay`, a base backup is restored as it ended.
   */
  'backup-restore': {
    request: Pooled & {
      repository: Repository;
      backup: StoredBackup;
      volume: string;
      staging: string;
      loader?: Loader;
      replay?: Replay;
      /** It will be discarded. So it leaves room on the disk, and a database is started and asked. `query` may be "". */
      test?: { query: string };
    };
    /** `checked`: a sentence about what a test has found in the data. */
    result: { bytes: number; replayed?: Replayed; checked?: string };
  };
}

/** Runs in a loader in place of the service's program, and ends at SIGTERM. */
export const IDLE_COMMAND = ['sh', '-c', 'trap exit TERM; while :; do sleep 3600 & wait; done'];

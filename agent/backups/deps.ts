/**
 * What backups need from the rest of the agent. Backups are made with the tool restic, which runs in containers. A
 * "loader" is a temporary copy of a service's container that loads a backup into a volume.
 */
import type { EngineClient } from '../../engine/client.js';
import { classifyOwnContainer, type AnyContainer } from '../../engine/own-containers.js';
import type { Clock } from '../../lib/clock.js';
import type { Log } from '../../lib/log.js';
import type { Random } from '../../lib/random.js';
import type { TextRedactor } from '../../model/variables/redact.js';
import type { ReadyCheck } from '../../proto/types.js';
import type { TaskFileStore } from '../dependencies/folder.js';
import type { Engine } from '../engine/engine.js';
import type { FreezeService } from '../freeze/service.js';
import type { MemoryGate } from '../memory-gate.js';
import type { TaskProjectMounts } from '../project/project-mounts.js';
import type { SharedFolderGuard } from '../shared-folders/guard.js';
import type { ImagePuller } from '../task/images.js';
import type { StagingVolumeManager } from '../volumes/staging.js';
import type { VolumeGuard } from '../volumes/volume-guard.js';
import type { KnownSnapshots } from './held/known-snapshots.js';
import type { LinkToHolder } from './held/link.js';

/**
 * Label of the containers that run restic or load a dump. Its value is the node's id. These containers have none of a
 * task's labels.
 */
export const BACKUP_LABEL = 'com.docker.swarm.backup';

/** The components with which this node runs its tasks. */
export interface TaskRuntime {
  nodeId: string;
  engine: Engine;
  puller: ImagePuller;
  /** The value of `swarmd --allow`: the extra privileges that this node's administrator allows tasks to have. */
  allowed: readonly string[];
  /** Holds the files that are mounted into containers, such as secrets and configs. */
  taskFiles: TaskFileStore;
  /** Undefined for an engine whose containers have no files. */
  sharedFolders?: SharedFolderGuard | undefined;
  /**
   * Returns a function that removes secret values from a text: the values of the container's variables that only tasks
   * may see.
   */
  findRedactor: (containerId: string) => TextRedactor;
  /** Returns the readiness check of the container's task, if it has one. */
  findReadyCheck: (containerId: string) => ReadyCheck | undefined;
}

export interface BackupServiceOptions extends TaskRuntime {
  /** For the Docker API requests that `engine` has no method for. */
  client: EngineClient;
  /**
   * Checks whether a volume of this node may be used, and keeps the copies and restores of volumes from conflicting.
   */
  volumeGuard: VolumeGuard;
  /** Creates the temporary volumes that a restore fills before they replace the real ones. */
  staging: StagingVolumeManager;
  /** Keeps the private copies of the method `freeze`. */
  freezes: FreezeService;
  linkToHolder: LinkToHolder;
  memoryGate: MemoryGate;
  /** For the sockets through which restic reaches held repositories. */
  socketsFolder: string;
  /** Provides the files that were uploaded with a stack, for the containers that mount them. */
  projectMounts: TaskProjectMounts | undefined;
  /** Whether the container belongs to one of this node's tasks. */
  isTaskContainer: (containerId: string) => boolean;
  clock: Clock;
  random: Random;
  log: Log;
}

export interface BackupDeps extends BackupServiceOptions {
  /** For the timeouts of commands in containers. Its timers run slower on a host without idle CPUs. */
  commandClock: Clock;
  /**
   * Names of the backup containers that are in use: by a running request from a manager, or by a pool that keeps them
   * for reuse.
   */
  containersInUse: Set<string>;
  /**
   * For each running loader, by container id: a function that removes its secret values from a text. `findRedactor`
   * also looks here.
   */
  loaderRedactors: Map<string, TextRedactor>;
  knownSnapshots: KnownSnapshots;
}

export const isBackupContainer = (container: AnyContainer): boolean =>
  ['restic', 'loader'].includes(classifyOwnContainer(container) ?? '');

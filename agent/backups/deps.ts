/**
 * What backups need from the rest of the agent. A "loader" is a temporary copy of a service's container that loads a
 * backup into a volume.
 */
import type { EngineClient } from '../../engine/client.js';
import { ownKindOf, type AnyContainer } from '../../engine/own-containers.js';
import type { Clock } from '../../lib/clock.js';
import type { Log } from '../../lib/log.js';
import type { Random } from '../../lib/random.js';
import type { TextRedactor } from '../../model/variables/redact.js';
import type { TaskFiles } from '../dependencies/folder.js';
import type { Engine } from '../engine/engine.js';
import type { TaskProjectMounts } from '../project/project-mounts.js';
import type { ImagePuller } from '../task/images.js';
import type { Staging } from '../volumes/staging.js';
import type { VolumeWork } from '../volumes/work.js';

/**
 * Label of the containers that run restic or load a dump. Its value is the node's id. These containers have none of a
 * task's labels.
 */
export const BACKUP_LABEL = 'com.docker.swarm.backup';

/** The components with which this node runs its tasks. */
export interface TaskHost {
  nodeId: string;
  engine: Engine;
  /** Pulls images. Default: `engine`. */
  puller?: ImagePuller;
  /** Value of swarmd --allow. */
  allowed: readonly string[];
  taskFiles: TaskFiles;
  /** Returns a function that removes the container's sealed (secret) variable values from a text. */
  findRedactor: (containerId: string) => TextRedactor;
}

export interface BackupOptions extends TaskHost {
  /** For the Docker API requests that `engine` has no method for. */
  client: EngineClient;
  work: VolumeWork;
  staging: Staging;
  projectMounts?: TaskProjectMounts;
  /** Whether the container belongs to one of this node's tasks. */
  isTasks: (containerId: string) => boolean;
  clock: Clock;
  random: Random;
  log: Log;
}

export interface BackupDeps extends BackupOptions {
  /** Names of the containers that calls and container pools are using. */
  used: Set<string>;
  /** The redactors of the running loaders, by container id. `findRedactor` also looks here. */
  loaderRedactors: Map<string, TextRedactor>;
}

export const isOfBackup = (container: AnyContainer): boolean =>
  ['restic', 'loader'].includes(ownKindOf(container) ?? '');

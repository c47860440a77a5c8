/** What backups need from the rest of the agent. */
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

/** Label of the containers that run restic or load a dump: the node's id. They have none of a task's labels. */
export const BACKUP_LABEL = 'com.docker.swarm.backup';

/** What this node runs its tasks with. */
export interface TaskHost {
  nodeId: string;
  engine: Engine;
  /** Default: the engine. */
  puller?: ImagePuller;
  /** Value of swarmd --allow. */
  allowed: readonly string[];
  taskFiles: TaskFiles;
  /** Returns what removes the sealed values of a container from a text. */
  findRedactor: (containerId: string) => TextRedactor;
}

export interface BackupOptions extends TaskHost {
  /** For the requests that `engine` lacks. */
  client: EngineClient;
  work: VolumeWork;
  staging: Staging;
  projectMounts?: TaskProjectMounts;
  /** Whether the container is one of this node's tasks. */
  isTasks: (containerId: string) => boolean;
  clock: Clock;
  random: Random;
  log: Log;
}

export interface BackupDeps extends BackupOptions {
  /** Names of the containers that calls and pools use. */
  used: Set<string>;
  /** By the ids of the loaders. `findRedactor` knows them too. */
  loaderRedactors: Map<string, TextRedactor>;
}

export const isOfBackup = (container: AnyContainer): boolean =>
  ['restic', 'loader'].includes(ownKindOf(container) ?? '');

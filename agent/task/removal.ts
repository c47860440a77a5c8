/** Removes a task's container, after saving what outlasts it: its logs, its anonymous volumes and SQLite's logs. */
import { ignoreCodes } from '../../lib/errors.js';
import type { Task } from '../../proto/types.js';
import type { Engine } from '../engine/engine.js';
import type { TaskLogs } from '../kept-logs/kept-logs.js';
import { mayMountSingleFile, type SqliteRecovery } from '../sqlite/recovery.js';
import type { TaskVolumeRetainer } from '../volumes/retained-volumes.js';

export interface RemovalHooks {
  /** Copies the container's remaining log lines to the node's log archive. */
  logs: Pick<TaskLogs, 'flushBeforeRemoval'> | undefined;
  /**
   * Decides whether the container's anonymous volumes are kept or removed with it. `withRetention` passes that decision
   * to the given function, as the options for the removal.
   */
  keptVolumes: TaskVolumeRetainer | undefined;
  sqlite?: Pick<SqliteRecovery, 'recover' | 'forget'> | undefined;
}

/** Stops a container with its grace period. */
export async function stopContainerIfExists(engine: Engine, id: string): Promise<void> {
  await engine.stopContainer(id).catch(ignoreCodes('CONTAINER_NOT_FOUND'));
}

export async function removeTaskContainer(
  { engine, logs, keptVolumes, sqlite }: RemovalHooks & { engine: Engine },
  id: string,
  task?: Task,
): Promise<void> {
  await logs?.flushBeforeRemoval(id);
  const recovery = !task || mayMountSingleFile(task) ? sqlite : undefined;
  await recovery?.recover(id);
  const remove = (options?: { keepVolumes: boolean }): Promise<void> => engine.removeContainer(id, options);
  await (keptVolumes?.withRetention(id, task, remove) ?? remove());
  await recovery?.forget(id);
}

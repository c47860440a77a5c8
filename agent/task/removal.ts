/** Removes a task's container, after saving what outlasts it: its logs and its anonymous volumes. */
import type { Engine } from '../engine/engine.js';
import type { TaskLogs } from '../kept-logs/kept-logs.js';
import type { VolumeRetainer } from '../volumes/retained-volumes.js';

export interface RemovalHooks {
  /** Copies the container's remaining log lines to the node's log archive. */
  logs: Pick<TaskLogs, 'flushBeforeRemoval'> | undefined;
  /**
   * Decides whether the container's anonymous volumes are kept or removed with it. `withRetention` passes that decision
   * to the given function, as the options for the removal.
   */
  keptVolumes: Pick<VolumeRetainer, 'withRetention'> | undefined;
}

export async function removeTaskContainer(
  { engine, logs, keptVolumes }: RemovalHooks & { engine: Engine },
  id: string,
  serviceLabels: Record<string, string> = {},
): Promise<void> {
  await logs?.flushBeforeRemoval(id);
  if (keptVolumes) await keptVolumes.withRetention(id, serviceLabels, (options) => engine.removeContainer(id, options));
  else await engine.removeContainer(id);
}

/** Removes a task's container, after saving what outlasts it: its logs and its anonymous volumes. */
import type { Engine } from '../engine/engine.js';
import type { TaskLogs } from '../kept-logs/kept-logs.js';
import type { KeptVolumes } from '../volumes/kept-volumes.js';

export interface RemovalHooks {
  logs?: Pick<TaskLogs, 'beforeRemoval'> | undefined;
  keptVolumes?: Pick<KeptVolumes, 'around'> | undefined;
}

export async function removeEnded(
  { engine, logs, keptVolumes }: RemovalHooks & { engine: Engine },
  id: string,
  serviceLabels: Record<string, string> = {},
): Promise<void> {
  await logs?.beforeRemoval(id);
  if (keptVolumes) await keptVolumes.around(id, serviceLabels, (how) => engine.removeContainer(id, how));
  else await engine.removeContainer(id);
}

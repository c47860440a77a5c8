/** Decides whether the visitors of a service without a serving task should wait for one. Pure. */
import { taskReason, type TaskReason } from '../../../../model/reasons.js';
import { isPortOverdue, runsUnready } from '../../../../model/task/readiness.js';
import { isWanted } from '../../../../model/task/state.js';
import type { Service, Task } from '../../../../proto/types.js';
import { getsNoTraffic } from '../../../rules/tasks/canary-traffic.js';
import { hasCrashed } from '../../../rules/tasks/restart.js';
import { hasEnded } from '../../../rules/tasks/task.js';
import type { StoreView } from '../../../store/kinds.js';

/** Early failures in a row that make a crash loop. A single one is common while a database starts. */
const CRASH_LOOP = 2;

/** These last until a host returns, or a person acts. */
const BLOCKED: readonly (TaskReason | undefined)[] = [
  'no_node',
  'node_down',
  'awaits_node',
  'awaits_volume',
  'awaits_path',
  'directory_in_use',
  'older_data',
];

/**
 * A wanted task counts unless something speaks against it, even one that has just ended or lost its node. So the answer
 * is already in the proxies when a task is withdrawn, and stays until the orchestrator has decided about its successor.
 */
export function expectsTask(service: Service, view: StoreView): boolean {
  if (service.stopped) return false;
  for (const task of view.tasks.byService(service.id))
    if (isWanted(task) && !task.run && !task.prepared_ahead && !getsNoTraffic(task, view) && !isStuck(task))
      return true;
  return false;
}

function isStuck(task: Task): boolean {
  if (BLOCKED.includes(taskReason(task.status)) || isPortOverdue(task)) return true;
  // Nothing replaces a task that has stopped being ready.
  if (task.status.state === 'running') return runsUnready(task);
  const crashes = hasEnded(task) ? (hasCrashed(task) ? task.crashes + 1 : 0) : task.crashes;
  return crashes >= CRASH_LOOP;
}

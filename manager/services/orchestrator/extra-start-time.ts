/**
 * Computes how much extra time a new task gets to become healthy, beyond what its health check allows. A task that is
 * killed during a slow start would be killed at the same point again and again, so each attempt gets more time. Once a
 * task has become healthy, later tasks get only what that task needed, with a margin. So a bad version is detected
 * about as fast as without extra time.
 */
import { millisToNanos, type Nanos } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { wasNeverHealthy } from '../../../model/task/never-healthy.js';
import type { Service, Task } from '../../../proto/types.js';
import type { ReconcilePlan } from '../../rules/tasks/plan.js';
import { isTaskOutdated } from '../../rules/tasks/task.js';

/**
 * Multiplies the extra time after each attempt that never became healthy. It is large, since a few long attempts
 * interrupt a database migration less often than many short ones.
 */
const GROWTH_FACTOR = 4;
/** Multiplies the extra time that the last successful start needed, since the next start may be slower. */
const SAFETY_FACTOR = 2;

/**
 * `slotTasks` are the earlier tasks of the new task's slot, oldest first. A task's `start_overrun` is how much of its
 * extra time it needed.
 */
export function computeExtraStartTime(plan: ReconcilePlan, slotTasks: readonly Task[], service: Service): Nanos {
  const { view } = plan;
  const versionTasks = slotTasks.filter((task) => !isTaskOutdated(task, service, view));
  /** The slot's tasks of the current version since the last one that reached `running`. */
  const attempts = versionTasks.slice(versionTasks.findLastIndex(hasRun) + 1);
  /** The last task that reached `running` in this slot, and in the whole service. `plan` caches the latter. */
  const started = [
    slotTasks.findLast(hasRun),
    plan.findLastStartedTask(() => findLastStarted(view.tasks.byService(service.id))),
  ];
  return Math.max(
    ...started.map((task) =>
      task?.status.start_overrun ? clampExtraTime(SAFETY_FACTOR * task.status.start_overrun) : 0,
    ),
    ...attempts.map((task) =>
      wasNeverHealthy(task) ? clampExtraTime(GROWTH_FACTOR * task.extra_start_time) : task.extra_start_time,
    ),
  );
}

const hasRun = (task: Task): boolean => task.running_since !== '';

function findLastStarted(tasks: Iterable<Task>): Task | undefined {
  let last: Task | undefined;
  for (const task of tasks) if (task.running_since > (last?.running_since ?? '')) last = task;
  return last;
}

const clampExtraTime = (time: Nanos): Nanos =>
  Math.min(Math.max(time, millisToNanos(limits.extra_start_ms_min)), millisToNanos(limits.extra_start_ms_max));

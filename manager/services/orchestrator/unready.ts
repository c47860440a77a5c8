/**
 * Handles tasks that were ready, but now fail their readiness check. A rolling update or a node drain counts such a
 * task against its parallelism, so that it does not take down another task as well. It waits for the task only for the
 * length of the check's start period. After that, an update counts the task as failed, and a drain continues.
 */
import { nanosToMillis, parseTime, type Millis } from '../../../lib/clock.js';
import { withReadyDefaults, READY_DEFAULTS } from '../../../model/service/ready-check.js';
import { isPortOverdue, isRunningButNotReady } from '../../../model/task/readiness.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import type { Task } from '../../../proto/types.js';
import type { ReconcilePlan, TaskSlot } from '../../rules/tasks/plan.js';
import { isOnLostNode } from '../../rules/tasks/task.js';
import { computeWaitEnd } from '../../rules/tasks/wait.js';
import type { StoreMoment } from '../../store/types.js';

/**
 * Whether the slot's newest task is not ready, but may still recover in time. Schedules a reconciliation for the
 * deadline.
 */
export function isAwaitingReadiness(plan: ReconcilePlan, slot: TaskSlot): boolean {
  const task = findUnreadyTask(plan, slot);
  const deadline = task ? computeReadinessDeadline(task, plan.now) : plan.now;
  if (deadline > plan.now) plan.scheduleWakeup(deadline);
  return deadline > plan.now;
}

/**
 * Returns the slot's newest task if it has been unready for too long, or if the port for its HTTP routes has not opened
 * in time.
 */
export function findOverdueTask(moment: StoreMoment, slot: TaskSlot): Task | undefined {
  const newest = slot.tasks.findLast(isDesiredToRun);
  if (newest && isPortOverdue(newest)) return newest;
  const task = findUnreadyTask(moment, slot);
  return task && computeReadinessDeadline(task, moment.now) <= moment.now ? task : undefined;
}

function findUnreadyTask({ view }: StoreMoment, { tasks }: TaskSlot): Task | undefined {
  const task = tasks.findLast(isDesiredToRun);
  return task && isRunningButNotReady(task) && !isOnLostNode(task, view) ? task : undefined;
}

export function computeReadinessDeadline({ spec: { ready }, not_ready_since: since }: Task, now: Millis): Millis {
  const { start_period } = ready ? withReadyDefaults(ready) : READY_DEFAULTS;
  return computeWaitEnd(parseTime(since), nanosToMillis(start_period), now);
}

/**
 * Handles tasks that were ready, but now fail their readiness check. Such a task counts against the parallelism of its
 * service's updates and moves, so that they do not take down another task as well. They wait for it only for the
 * check's start period: after that, an update counts the task as failed, and a drain continues.
 */
import { nanosToMillis, parseTime, type Millis } from '../../../lib/clock.js';
import { completeCheck, READY_DEFAULTS } from '../../../model/service/ready-check.js';
import { isPortOverdue, runsUnready } from '../../../model/task/readiness.js';
import { isWanted } from '../../../model/task/state.js';
import type { Task } from '../../../proto/types.js';
import type { Moment, Plan, Slot } from '../../rules/tasks/plan.js';
import { isLost } from '../../rules/tasks/task.js';
import { waitsUntil } from '../../rules/tasks/wait.js';

/**
 * Whether the slot's newest task is not ready, but may still recover in time. Schedules a reconciliation for the
 * deadline.
 */
export function awaitsReadiness(plan: Plan, slot: Slot): boolean {
  const task = unreadyOf(plan, slot);
  const until = task ? awaitedUntil(task, plan.now) : plan.now;
  if (until > plan.now) plan.wake(until);
  return until > plan.now;
}

/** Returns the slot's newest task if it has not been ready for too long, or its routed port does not open. */
export function overdueOf(moment: Moment, slot: Slot): Task | undefined {
  const newest = slot.tasks.findLast(isWanted);
  if (newest && isPortOverdue(newest)) return newest;
  const task = unreadyOf(moment, slot);
  return task && awaitedUntil(task, moment.now) <= moment.now ? task : undefined;
}

function unreadyOf({ view }: Moment, { tasks }: Slot): Task | undefined {
  const task = tasks.findLast(isWanted);
  return task && runsUnready(task) && !isLost(task, view) ? task : undefined;
}

export function awaitedUntil({ spec: { ready }, not_ready_since: since }: Task, now: Millis): Millis {
  // A task without a readiness check is not ready only if it has failed a quick check on a node older than 0.17.0.
  const { start_period } = ready ? completeCheck(ready) : READY_DEFAULTS;
  return waitsUntil(parseTime(since), nanosToMillis(start_period), now);
}

/**
 * Reconciles a service that a user has stopped. Its tasks are stopped but stay stored, so that their logs can be read
 * and each slot finds its data again. Its rolling update, job schedule and canaries are suspended. If services that
 * depend on it are stopping too, its tasks stop after theirs. When the service is started, the usual rules fill the
 * empty slots. Pure: it only adds writes to `plan`, which holds one transaction.
 */
import { isJobService } from '../../../model/service/job-runs.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import type { Service, Task } from '../../../proto/types.js';
import { SERVICE_STOPPED, type ReconcilePlan } from '../../rules/tasks/plan.js';
import { hasTerminated } from '../../rules/tasks/task.js';
import { suspendCanaries } from './canary.js';
import { waitsForDependents } from './dependencies.js';
import { clearSlot } from './reconcile-replicated.js';
import { suspendSchedule } from './job-schedule.js';
import { stopTask, getSlotState } from './slot.js';

export function reconcileStopped(plan: ReconcilePlan, service: Service): void {
  if (suspendSchedule(plan, service) || suspendCanaries(plan, service) || waitsForDependents(plan, service)) return;
  const tasks = [...plan.view.tasks.byService(service.id)];
  for (const task of tasks.filter(isDesiredToRun))
    if (!plan.isFull) stopTask(plan, task, hasTerminated(task) ? undefined : SERVICE_STOPPED);
  if (plan.changes.length === 0 && !isJobService(service)) clearFailedSlots(plan, service, tasks);
}

/**
 * Discards the task history of the slots that the restart policy has given up on (slot state 'finished'), so that these
 * slots run again when the service is started. A slot that has completed its work does not run again.
 */
function clearFailedSlots(plan: ReconcilePlan, service: Service, tasks: readonly Task[]): void {
  const nonCanaryTasks = tasks.filter(({ canary }) => !canary);
  for (const slot of Map.groupBy(nonCanaryTasks, (task) => task.slot || task.node_id).values()) {
    const hasFailed = slot.findLast((task) => task.desired_state !== 'remove')?.status.state !== 'complete';
    if (hasFailed && getSlotState(slot, service, plan.now) === 'finished') clearSlot(plan, service, slot);
  }
}

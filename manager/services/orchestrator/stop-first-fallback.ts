/**
 * In a start-first rolling update, the new task (the "successor") starts before the old task stops. If there is no room
 * for both, the update would wait forever, so this file falls back to stopping the old task first.
 *
 * `plan` collects the writes of one transaction. A successor in the state `new` has no network addresses yet. A task
 * that `follows` another one starts after that one has stopped. A task that is `prepared_ahead` was created before its
 * slot's turn in the update.
 */
import type { Millis } from '../../../lib/clock.js';
import { getTaskReason } from '../../../model/reasons.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import type { Service, Task } from '../../../proto/types.js';
import { fitsOnNode } from '../../rules/placement/node-fit.js';
import { holdsResourcesForDraining, isBlockedByDraining } from '../../rules/placement/draining.js';
import { STOPPED_FIRST, type ReconcilePlan } from '../../rules/tasks/plan.js';
import { isOnLostNode } from '../../rules/tasks/task.js';
import { getUpdateRules } from '../../rules/tasks/update-rules.js';
import type { StoreView } from '../../store/types.js';
import { stopVoluntarily } from './voluntary-stop.js';

const RECHECK_MS: Millis = 10_000; // no event reports that other services have freed resources

/**
 * If the successor fits in the old task's place, lets the successor take that place: the successor is prepared there,
 * and then the old task stops. This leaves a gap without a running task, so at most the update's `parallelism` slots do
 * it at once. With unlimited parallelism only one does, since a user who chooses start-first wants no interruption.
 */
export function fallBackToStopFirst(plan: ReconcilePlan, service: Service, old: Task, successor: Task): void {
  const { view } = plan;
  const { parallelism } = getUpdateRules(service);
  const gapsMax = parallelism === Infinity ? 1 : parallelism;
  if (
    !blocksSuccessor(view, old, successor) ||
    awaitsDrainingTask(view, successor) ||
    countSlotsWithoutRunningTask(service, view) + plan.stopFirstCount >= gapsMax
  )
    return plan.scheduleWakeup(plan.now + RECHECK_MS);
  plan.stopFirstCount++;
  if (successor.status.state === 'new') stopVoluntarily(plan, old, STOPPED_FIRST);
  else plan.startAfterTask(successor, old);
}

/** Whether the old task holds what the successor waits for: resources on its node, a port, or addresses. */
function blocksSuccessor(view: StoreView, old: Task, successor: Task): boolean {
  if (successor.status.state === 'new') return old.networks.length > 0;
  const isOnAnotherNode = successor.node_id !== '' && successor.node_id !== old.node_id;
  return !isOnAnotherNode && fitsOnNode(view, successor, old.node_id, old);
}

/** Whether an earlier task that is draining has to make room, which costs visitors less than a gap. */
const awaitsDrainingTask = (view: StoreView, successor: Task): boolean =>
  [...view.tasks.byService(successor.service_id)].some(
    (task) =>
      holdsResourcesForDraining(task) && !isOnLostNode(task, view) && isBlockedByDraining(successor, task, view),
  );

/** Returns how many slots have no running task, or soon will have none, because their old task stops first. */
function countSlotsWithoutRunningTask(service: Service, view: StoreView): number {
  const gapSlots = new Set<number | string>();
  for (const task of view.tasks.byService(service.id)) {
    const slot = task.slot || task.node_id;
    if (task.running_since !== '') gapSlots.delete(slot);
    const isStopped =
      getTaskReason(task.status) === 'stopped_first' && !isDesiredToRun(task) && task.desired_state !== 'remove';
    const waitsForOldTask =
      isDesiredToRun(task) && task.follows !== '' && !task.prepared_ahead && task.running_since === '';
    if (isStopped || waitsForOldTask) gapSlots.add(slot);
  }
  return gapSlots.size;
}

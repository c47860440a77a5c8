import { fitsPlacement } from '../../../model/service/placement.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import type { Service } from '../../../proto/types.js';
import type { ReconcilePlan, TaskSlot } from '../../rules/tasks/plan.js';
import { acceptsServiceTasks } from '../../rules/tasks/task.js';
import { closeSlot, stopTask, fillSlot, getSlotState, reconcileSlot } from './slot.js';

/**
 * Reconciles a global service or job: keeps one task on each node that meets the constraints and is not drained; for a
 * job, only until the task has completed. A node keeps its task but gets no new one while it is paused or down, or has
 * not reported since the leader changed. Returns the slots (one for each node) that may be updated. `plan` collects the
 * writes of one transaction, until it `isFull`.
 */
export function reconcileGlobal(plan: ReconcilePlan, service: Service): TaskSlot[] {
  const { view, now } = plan;
  /** Leaves out the new tasks that a rolling update has prepared in advance, for nodes whose turn has not come yet. */
  const tasks = [...view.tasks.byService(service.id)].filter((task) => !task.prepared_ahead);
  const tasksByNode = Map.groupBy(tasks, (task) => task.node_id);
  const updatableSlots: TaskSlot[] = [];
  for (const node of view.nodes.values()) {
    if (plan.isFull) break;
    if (node.spec.availability === 'drain' || !fitsPlacement(node, service)) continue;
    const slot = { place: { node_id: node.id }, tasks: tasksByNode.get(node.id) ?? [] };
    tasksByNode.delete(node.id);
    const acceptsTasks = acceptsServiceTasks(node, service);
    if (acceptsTasks) updatableSlots.push(slot);
    /**
     * 'occupied': the slot has a task to look after. 'finished': it needs no further task. Otherwise it needs a new
     * one.
     */
    const state = getSlotState(slot.tasks, service, now);
    if (state === 'occupied') reconcileSlot(plan, service, slot, acceptsTasks);
    else if (state === 'finished') closeSlot(plan, slot);
    else if (acceptsTasks) fillSlot(plan, service, slot);
  }
  if (plan.isFull) return updatableSlots;
  /** The tasks on nodes that are drained, removed, or no longer meet the constraints. */
  const misplaced = [...tasksByNode.values()].flat();
  for (const task of misplaced) if (isDesiredToRun(task) && !plan.isFull) stopTask(plan, task);
  return updatableSlots;
}

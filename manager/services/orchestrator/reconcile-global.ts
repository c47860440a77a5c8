import { groupBy } from '../../../lib/group-by.js';
import { fitsPlacement } from '../../../model/service/placement.js';
import { isWanted } from '../../../model/task/state.js';
import type { Service } from '../../../proto/types.js';
import type { Plan, Slot } from '../../rules/tasks/plan.js';
import { takesTasks } from '../../rules/tasks/task.js';
import { closeSlot, dismiss, fillSlot, slotState, tendSlot } from './slot.js';

/**
 * Keeps one task on each node that meets the constraints and is not drained; for a job, only until the task has
 * completed. A node keeps its task but gets no new one while it is paused or down, or has not reported since the leader
 * changed. Returns the slots that may be updated.
 */
export function reconcileGlobal(plan: Plan, service: Service): Slot[] {
  const { view, now } = plan;
  const tasks = [...view.tasks.byService(service.id)].filter((task) => !task.prepared_ahead);
  const tasksByNode = groupBy(tasks, (task) => task.node_id);
  const open: Slot[] = [];
  for (const node of view.nodes.values()) {
    if (plan.full) break;
    if (node.spec.availability === 'drain' || !fitsPlacement(node, service)) continue;
    const slot = { place: { node_id: node.id }, tasks: tasksByNode.get(node.id) ?? [] };
    tasksByNode.delete(node.id);
    const isOpen = takesTasks(node, service);
    if (isOpen) open.push(slot);
    const state = slotState(slot.tasks, service, now);
    if (state === 'occupied') tendSlot(plan, service, slot, isOpen);
    else if (state === 'finished') closeSlot(plan, slot);
    else if (isOpen) fillSlot(plan, service, slot);
  }
  if (plan.full) return open;
  const misplaced = [...tasksByNode.values()].flat();
  for (const task of misplaced) if (isWanted(task) && !plan.full) dismiss(plan, task);
  return open;
}

/**
 * Decides which tasks lose their connections before they are terminal, because their node is down and they have been
 * replaced (`NetworkEndpoint.replaced`). Pure.
 */
import { isDesiredToRun } from '../../../../model/task/state.js';
import type { Task } from '../../../../proto/types.js';
import { hasTerminated, mayHaveContainer, isOnLostNode, listSlotTasks } from '../../../rules/tasks/task.js';
import type { StoreView } from '../../../store/types.js';

/** Whether the task is "abandoned": it must stop, but its node is down and cannot get the order. */
const isAbandoned = (task: Task, view: StoreView): boolean =>
  !isDesiredToRun(task) && !hasTerminated(task) && isOnLostNode(task, view);

/**
 * Whether an abandoned task has been replaced: its successor in the slot has a node, or it gets no successor. Until
 * then, the task may be all that its clients have, since perhaps only the managers cannot reach it. The successor need
 * not run yet: a lock that the old task holds may keep it from becoming healthy.
 */
export function isReplaced(task: Task, view: StoreView): boolean {
  if (!isAbandoned(task, view)) return false;
  const successors = listSlotTasks(view, task).filter(isDesiredToRun);
  return successors.length === 0 || successors.some((successor) => mayHaveContainer(successor, view));
}

/** Whether the task is abandoned, and no other node can take its successor yet. */
export const awaitsReplacement = (task: Task, view: StoreView): boolean =>
  isAbandoned(task, view) && !isReplaced(task, view);

/**
 * Returns the tasks for which a change of this task, or of its node, may change `isReplaced`. Slot 0 is that of a
 * global service's tasks, whose slot is in effect their node.
 */
export function listAbandonedInSlot(task: Task, view: StoreView): Task[] {
  if (task.slot === 0 && !isOnLostNode(task, view)) return []; // avoids reading all tasks of the node
  return listSlotTasks(view, task).filter((other) => isAbandoned(other, view));
}

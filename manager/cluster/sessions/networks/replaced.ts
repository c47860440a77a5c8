/**
 * Decides when the cluster cuts the network connections to a task whose node is down. That happens once the task has
 * been replaced, without waiting for it to reach a terminal state. Pure.
 */
import { isDesiredToRun } from '../../../../model/task/state.js';
import type { Task } from '../../../../proto/types.js';
import { hasTerminated, mayHaveContainer, isOnLostNode, listSlotTasks } from '../../../rules/tasks/task.js';
import type { StoreView } from '../../../store/types.js';

/** Whether the task is "abandoned": its desired state is to stop, but its node is down and cannot be told. */
const isAbandoned = (task: Task, view: StoreView): boolean =>
  !isDesiredToRun(task) && !hasTerminated(task) && isOnLostNode(task, view);

/**
 * Whether an abandoned task has been replaced: its successor in the slot is assigned to a node, or it gets no
 * successor. Until then its connections are kept, since clients may still reach the task although the managers cannot.
 * The successor need not be running yet: the old task may hold a lock that keeps the successor from becoming healthy.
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
 * Returns the abandoned tasks in this task's slot. A change of this task, or of its node, may change the result of
 * `isReplaced` for them. All tasks of a global service have slot 0, so for them the node takes the place of the slot.
 */
export function listAbandonedInSlot(task: Task, view: StoreView): Task[] {
  if (task.slot === 0 && !isOnLostNode(task, view)) return []; // avoids reading all tasks of the node
  return listSlotTasks(view, task).filter((other) => isAbandoned(other, view));
}

/** Says whether a task may still be writing. A node that is down reports nothing, but its containers may run on. */
import type { Node, Task } from '../../proto/types.js';
import { getTaskReason } from '../reasons.js';
import { isAtLeast, isTerminal } from './state.js';

/** Whether the task may have been told to start, and its node has not reported its end. */
export const hasUnconfirmedEnd = ({ desired_state, status }: Task): boolean =>
  isAtLeast(status.state, 'assigned') &&
  !isTerminal(status.state) &&
  desired_state !== 'ready' &&
  getTaskReason(status) !== 'never_started';

/**
 * Whether the task's end is unconfirmed, and its host is known to be on. Whatever starts another writer on the task's
 * data, or replaces that data, asks here. Neither a request to stop nor a dead engine proves that a process has ended.
 * A node that has left is stopping its containers.
 */
export function mayStillWrite(task: Task, node: Node | undefined): boolean {
  if (!node || !hasUnconfirmedEnd(task)) return false;
  const { state, host_reachable, has_left } = node.status;
  return state !== 'down' || host_reachable || has_left;
}

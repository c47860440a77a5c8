/**
 * Marks the tasks of nodes that have left the cluster as terminated. Such a node removes its containers, but sends no
 * more status reports. `plan` collects the writes of one transaction, until it `isFull`.
 */
import { formatRfc3339, type Millis } from '../../../lib/clock.js';
import { isAtLeast } from '../../../model/task/state.js';
import type { Task, TaskStatus } from '../../../proto/types.js';
import type { ReconcilePlan } from '../../rules/tasks/plan.js';
import { hasTerminated, computeNodeReturnDeadline } from '../../rules/tasks/task.js';

/**
 * Sets the state `shutdown`, so that the tasks do not count as failed. The task of a job is marked only after a delay,
 * as on any node that is down. It may keep working until its grace period ends, and its replacement must not do the
 * same work meanwhile.
 */
export function endTasksOfLeftNodes(plan: ReconcilePlan, tasks: Iterable<Task>): void {
  const { view, now } = plan;
  for (const task of tasks) {
    if (plan.isFull) return;
    const node = view.nodes.get(task.node_id);
    if (!node?.status.has_left || hasTerminated(task) || !isAtLeast(task.status.state, 'assigned')) continue;
    const returnDeadline = task.job_iteration === null ? undefined : computeNodeReturnDeadline(node, now);
    if (returnDeadline !== undefined) plan.scheduleWakeup(returnDeadline);
    else
      plan.changes.push({
        action: 'update',
        kind: 'task',
        object: { ...task, status: toShutdownStatus(task.status, now) },
      });
  }
}

/**
 * Returns the task's final status. It clears the flag `unheard`, which would mean that the status is only the last one
 * that a node reported before it went down.
 */
function toShutdownStatus(status: TaskStatus, now: Millis): TaskStatus {
  return {
    ...status,
    state: 'shutdown',
    timestamp: formatRfc3339(now),
    message: 'shutdown',
    err: 'its node has left the swarm',
    reason_code: 'node_left',
    port_status: [],
    unheard: false,
  };
}

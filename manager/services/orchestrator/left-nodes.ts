/**
 * Marks the tasks of nodes that have left the cluster as terminated. Such a node removes its containers, but sends no
 * more status reports.
 */
import { rfc3339, type Millis } from '../../../lib/clock.js';
import { isAtLeast } from '../../../model/task/state.js';
import type { Task, TaskStatus } from '../../../proto/types.js';
import type { Plan } from '../../rules/tasks/plan.js';
import { hasEnded, returnsUntil } from '../../rules/tasks/task.js';

/**
 * Sets the state `shutdown`, so that the tasks do not count as failed. A job's task first waits, as on any node that is
 * down: it may keep working until its grace period ends, and its replacement must not do the same work meanwhile.
 */
export function endTasksOfLeftNodes(plan: Plan, tasks: Iterable<Task>): void {
  const { view, now } = plan;
  for (const task of tasks) {
    if (plan.full) return;
    const node = view.nodes.get(task.node_id);
    if (!node?.status.has_left || hasEnded(task) || !isAtLeast(task.status.state, 'assigned')) continue;
    const until = task.job_iteration === null ? undefined : returnsUntil(node, now);
    if (until !== undefined) plan.wake(until);
    else plan.changes.push({ action: 'update', kind: 'task', object: { ...task, status: ended(task.status, now) } });
  }
}

function ended(status: TaskStatus, now: Millis): TaskStatus {
  return {
    ...status,
    state: 'shutdown',
    timestamp: rfc3339(now),
    message: 'shutdown',
    err: 'its node has left the swarm',
    reason_code: 'node_left',
    port_status: [],
    unheard: false,
  };
}

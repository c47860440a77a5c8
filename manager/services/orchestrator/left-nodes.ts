/**
 * Marks the tasks of nodes that have left the cluster as terminated. Such a node removes its containers, but sends no
 * more status reports. `plan` collects the writes of one transaction, until it `isFull`.
 */
import { formatRfc3339, parseTime, type Millis } from '../../../lib/clock.js';
import { listKeptDirectories } from '../../../model/directories/shared-writers.js';
import { computeMaxStopTime } from '../../../model/route/drain.js';
import { isAtLeast } from '../../../model/task/state.js';
import type { Node, Task, TaskStatus } from '../../../proto/types.js';
import type { ReconcilePlan } from '../../rules/tasks/plan.js';
import { hasTerminated, computeNodeReturnDeadline } from '../../rules/tasks/task.js';
import { computeWaitEnd } from '../../rules/tasks/wait.js';

/**
 * Sets the state `shutdown`, so that the tasks do not count as failed. The task of a job is marked only after a delay,
 * as on any node that is down. It may keep working until its grace period ends, and its replacement must not do the
 * same work meanwhile. Likewise, a writer on shared storage gets the time to stop.
 */
export function endTasksOfLeftNodes(plan: ReconcilePlan, tasks: Iterable<Task>): void {
  const { view, now } = plan;
  for (const task of tasks) {
    if (plan.isFull) return;
    const node = view.nodes.get(task.node_id);
    if (!node?.status.has_left || hasTerminated(task) || !isAtLeast(task.status.state, 'assigned')) continue;
    const deadline =
      task.job_iteration === null ? computeWriterDeadline(task, node, plan) : computeNodeReturnDeadline(node, now);
    if (deadline !== undefined) plan.scheduleWakeup(deadline);
    else
      plan.changes.push({
        action: 'update',
        kind: 'task',
        object: { ...task, status: toShutdownStatus(task.status, now) },
      });
  }
}

function computeWriterDeadline(task: Task, { status }: Node, { view, now }: ReconcilePlan): Millis | undefined {
  if (listKeptDirectories(task, view).length === 0) return undefined;
  const until = computeWaitEnd(parseTime(status.down_since), computeMaxStopTime([task]), now);
  return until > now ? until : undefined;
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

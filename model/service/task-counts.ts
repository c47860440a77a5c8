/** Counts the running, desired and completed tasks of a service. */
import { getJobSize } from './mode.js';
import { isAtLeast, isTerminal, isDesiredToRun } from '../task/state.js';
import type { Node, Service, Task } from '../../proto/types.js';
import { isCompletedInCurrentRun, isGlobal, isJobService, isInCurrentRun } from './job-runs.js';
import { isRunningAndReady } from '../task/readiness.js';

interface StoreView {
  nodes: { get(id: string): Node | undefined };
  tasks: { byService(serviceId: string): Iterable<Task> };
}

export interface TaskCounts {
  running_tasks: number;
  desired_tasks: number;
  completed_tasks: number;
}

/**
 * Counts tasks as `docker service ls` does. `running_tasks` counts the tasks that are desired to run, and are running
 * and ready on nodes that are up. `desired_tasks` is how many should run; for a replicated job, how many may run at
 * once (swarmkit, ListServiceStatuses). For a job, only the current run counts. Canaries do not count as replicas, nor
 * do tasks that an update has created before their turn (`prepared_ahead`). An `unheard` status is only the last known
 * state from a node that went down.
 */
export function countServiceTasks(view: StoreView, service: Service): TaskCounts {
  const counts: TaskCounts = { running_tasks: 0, desired_tasks: 0, completed_tasks: 0 };
  for (const task of view.tasks.byService(service.id)) {
    if (isJobService(service)) {
      if (!isInCurrentRun(task, service)) continue;
      if (isCompletedInCurrentRun(task, service)) counts.completed_tasks++;
    }
    if (task.canary || task.prepared_ahead || isAtLeast(task.desired_state, 'shutdown')) continue;
    const node = view.nodes.get(task.node_id);
    const isReachable = node !== undefined && node.status.state !== 'down' && !task.status.unheard;
    if (isRunningAndReady(task) && isReachable) counts.running_tasks++;
    // A global service needs no task on a node that is down.
    if (!isTerminal(task.status.state) && node?.status.state !== 'down') counts.desired_tasks++;
  }
  if (isGlobal(service)) counts.desired_tasks += countFailedNodes(view, service);
  const { replicated, replicated_job: job } = service.spec.mode;
  if (replicated) counts.desired_tasks = replicated.replicas;
  // A job that is waiting for its first scheduled run needs no tasks yet.
  if (job) counts.desired_tasks = service.job_status ? getJobSize(service.spec).concurrent : 0;
  // A rollback skipped the job because this version has completed before. It must not look like a failed job.
  if (job && service.run_skipped) counts.completed_tasks = getJobSize(service.spec).completions;
  if (service.stopped) counts.desired_tasks = 0;
  return counts;
}

/**
 * Counts the nodes on which all tasks of a global service or job have failed. Without these nodes, the service would
 * seem to have all of its tasks.
 */
function countFailedNodes(view: StoreView, service: Service): number {
  const nodesWithFailedTask = new Set<string>();
  const nodesWithGoodTask = new Set<string>();
  for (const task of view.tasks.byService(service.id)) {
    if (isJobService(service) && !isInCurrentRun(task, service)) continue;
    const { state } = task.status;
    if (state === 'failed' || state === 'rejected') {
      if (isJobService(service) || isDesiredToRun(task)) nodesWithFailedTask.add(task.node_id);
    } else if (state === 'complete' ? isJobService(service) : isDesiredToRun(task) && !isTerminal(state))
      nodesWithGoodTask.add(task.node_id);
  }
  return [...nodesWithFailedTask].filter((id) => {
    const node = view.nodes.get(id);
    return (
      !nodesWithGoodTask.has(id) &&
      node !== undefined &&
      node.status.state !== 'down' &&
      node.spec.availability !== 'drain'
    );
  }).length;
}

import { jobSize } from './mode.js';
import { isAtLeast, isTerminal, isWanted } from '../task/state.js';
import type { Node, Service, Task } from '../../proto/types.js';
import { isCompletion, isGlobal, isJob, isOfCurrentRun } from './job-runs.js';
import { runsReady } from '../task/readiness.js';

interface View {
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
 * once (swarmkit, ListServiceStatuses). For a job, only the current run counts. Canaries do not count as replicas.
 */
export function taskCounts(view: View, service: Service): TaskCounts {
  const counts: TaskCounts = { running_tasks: 0, desired_tasks: 0, completed_tasks: 0 };
  for (const task of view.tasks.byService(service.id)) {
    if (isJob(service)) {
      if (!isOfCurrentRun(task, service)) continue;
      if (isCompletion(task, service)) counts.completed_tasks++;
    }
    if (task.canary || task.prepared_ahead || isAtLeast(task.desired_state, 'shutdown')) continue;
    const node = view.nodes.get(task.node_id);
    const isHeard = node !== undefined && node.status.state !== 'down' && !task.status.unheard;
    if (runsReady(task) && isHeard) counts.running_tasks++;
    // A global service needs no task on a node that is down.
    if (!isTerminal(task.status.state) && node?.status.state !== 'down') counts.desired_tasks++;
  }
  if (isGlobal(service)) counts.desired_tasks += failedNodes(view, service);
  const { replicated, replicated_job: job } = service.spec.mode;
  if (replicated) counts.desired_tasks = replicated.replicas;
  // A job that is waiting for its first scheduled run needs no tasks yet.
  if (job) counts.desired_tasks = service.job_status ? jobSize(service.spec).concurrent : 0;
  // A rollback skipped the job because this version has completed before. It must not look like a failed job.
  if (job && service.run_skipped) counts.completed_tasks = jobSize(service.spec).completions;
  if (service.stopped) counts.desired_tasks = 0;
  return counts;
}

/**
 * Counts the nodes on which all tasks of a global service or job have failed. Without these nodes, the service would
 * seem to have all of its tasks.
 */
function failedNodes(view: View, service: Service): number {
  const failed = new Set<string>();
  const served = new Set<string>();
  for (const task of view.tasks.byService(service.id)) {
    if (isJob(service) && !isOfCurrentRun(task, service)) continue;
    const { state } = task.status;
    if (state === 'failed' || state === 'rejected') {
      if (isJob(service) || isWanted(task)) failed.add(task.node_id);
    } else if (state === 'complete' ? isJob(service) : isWanted(task) && !isTerminal(state)) served.add(task.node_id);
  }
  return [...failed].filter((id) => {
    const node = view.nodes.get(id);
    return !served.has(id) && node !== undefined && node.status.state !== 'down' && node.spec.availability !== 'drain';
  }).length;
}

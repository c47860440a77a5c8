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
 * Counts tasks as `docker service ls` does: the wanted tasks that run and are ready on nodes that are up, and the
 * number of tasks that should run. For a job, only the present run counts. For a replicated job, the second number is
 * that of tasks that may run at once (swarmkit, ListServiceStatuses). Canaries are no replicas yet.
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
  // A job that waits for the first time of its schedule needs no tasks yet.
  if (job) counts.desired_tasks = service.job_status ? jobSize(service.spec).concurrent : 0;
  // It has done its work with this version before, and must not look like a job that has failed.
  if (job && service.run_skipped) counts.completed_tasks = jobSize(service.spec).completions;
  if (service.stopped) counts.desired_tasks = 0;
  return counts;
}

/** Counts the nodes on which a global service or job has only failed. Without them, it would look complete. */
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

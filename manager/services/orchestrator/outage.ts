/**
 * Applies `depends_on` to restarts. After a power failure, all tasks start again at once, and an application would fail
 * until its database is up. The same happens when a stopped stack is started. Pure.
 */
import { isJob } from '../../../model/service/job-runs.js';
import { isRollingBack } from '../../../model/service/update-state.js';
import { awaitsPort } from '../../../model/task/readiness.js';
import { isAtLeast, isWanted } from '../../../model/task/state.js';
import type { Service, ServiceDependency, Task } from '../../../proto/types.js';
import type { Waits } from '../../rules/tasks/plan.js';
import { endedWithService, hasEnded, isLost, isRefused } from '../../rules/tasks/task.js';
import type { StoreView } from '../../store/types.js';

/**
 * Returns the dependencies that the replacement of a terminated task must wait for. A service that may run out of
 * restart attempts, or that is starting after a stop, waits as long as a dependency is down. Any other service waits
 * only for a dependency that is starting: it may be useful without the dependency, and loses nothing by trying.
 */
export function outageOf(service: Service, view: StoreView): Waits | undefined {
  const resumes = isResuming(service, view);
  if (isRollingBack(service) && !resumes) return undefined;
  const policy = service.spec.task_template.restart_policy;
  const mayGiveUp = policy?.condition === 'none' || (policy?.max_attempts ?? 0) > 0;
  const direct = service.spec.depends_on;
  const down = runningDependencies(resumes ? throughJobs(direct, view) : direct, view).filter(
    ({ condition, tasks }) => {
      const least = condition === 'healthy' ? 'running' : 'starting';
      if (tasks.some((task) => isHeard(task, view) && (isAtLeast(task.status.state, least) || awaitsPort(task))))
        return false;
      return resumes || mayGiveUp || tasks.some((task) => isOnItsWay(task, view));
    },
  );
  if (down.length === 0) return undefined;
  const summary = down
    .map(
      ({ name, condition, stopped }) => `service ${name} to be ${condition} again${stopped ? ' (it is stopped)' : ''}`,
    )
    .join(', ');
  return { message: `waiting for ${summary}`, summary, services: down.map(({ name }) => name) };
}

/**
 * Whether a service with dependencies is starting again after a stop: a slot's last task was stopped with the service,
 * and no new task has left the state `new`.
 */
export function isResuming({ id, spec }: Service, view: StoreView): boolean {
  if (spec.depends_on.length === 0) return false;
  const last = new Map<number | string, Task>();
  for (const task of view.tasks.byService(id)) {
    if (!isWanted(task)) last.set(task.slot || task.node_id, task);
    else if (task.status.state !== 'new') return false;
  }
  return [...last.values()].some(endedWithService);
}

/**
 * Adds the dependencies of those dependencies that are jobs. A completed job does not run again, so it would not wait
 * for them itself.
 */
function throughJobs(dependencies: readonly ServiceDependency[], view: StoreView): ServiceDependency[] {
  const all = new Map(dependencies.map((dependency) => [dependency.service, dependency]));
  for (const { service: name, condition } of all.values()) {
    const other = view.services.byName(name);
    if (!other || (condition !== 'completed' && !isJob(other))) continue;
    for (const further of other.spec.depends_on) if (!all.has(further.service)) all.set(further.service, further);
  }
  return [...all.values()];
}

/**
 * Whether a dependency was down when the failed task started, or is down now. Such a failure uses no restart attempt.
 */
export function isExcused(task: Task, service: Service, view: StoreView): boolean {
  const started = task.running_since || task.updated_at;
  const ranBefore = (other: Task): boolean =>
    isHeard(other, view) && other.status.state === 'running' && other.running_since <= started;
  return runningDependencies(service.spec.depends_on, view).some(({ tasks }) => !tasks.some(ranBefore));
}

interface Dependency {
  name: string;
  condition: ServiceDependency['condition'];
  stopped: boolean;
  /** The dependency's tasks that are desired to run and have not terminated. */
  tasks: Task[];
}

/** Returns the dependencies that should be running. Jobs and services without replicas should not. */
function runningDependencies(dependencies: readonly ServiceDependency[], view: StoreView): Dependency[] {
  return dependencies.flatMap(({ service: name, condition, required }) => {
    const other = view.services.byName(name);
    if (!other || condition === 'completed' || isJob(other) || other.spec.mode.replicated?.replicas === 0) return [];
    const { stopped } = other;
    if (stopped && !required) return [];
    const all = [...view.tasks.byService(other.id)];
    const tasks = all.filter((task) => isWanted(task) && !hasEnded(task));
    return tasks.length === 0 && hasDoneItsWork(all) ? [] : [{ name, condition, stopped, tasks }];
  });
}

/** Whether a service that is meant to exit, such as one that prepares a volume, has completed successfully. */
function hasDoneItsWork(tasks: readonly Task[]): boolean {
  const last = tasks.at(-1);
  return last?.status.state === 'complete' && !last.status.unheard;
}

/** Whether the task's status is up to date. After a power failure, the store still has the status from before. */
const isHeard = ({ node_id, status }: Task, view: StoreView): boolean =>
  !status.unheard && view.nodes.get(node_id)?.status.state === 'ready';

/** Whether the task can be expected to run soon. */
const isOnItsWay = (task: Task, view: StoreView): boolean =>
  task.status.state !== 'new' && task.crashes === 0 && !isRefused(task) && !isLost(task, view);

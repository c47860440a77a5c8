/**
 * Applies `depends_on` to restarts. After a power failure, all tasks would start again at once, and an application
 * would keep failing until its database is up. So a replacement task waits for its service's dependencies. The same
 * happens when a stopped stack is started, and after a planned stop. Pure.
 */
import { parseTime } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { listGroupServices } from '../../../model/disruption/availability.js';
import { isGlobal, isJobService } from '../../../model/service/job-runs.js';
import { shouldHaveNoTasks } from '../../../model/service/stopped.js';
import { isRollingBack, isUpdating } from '../../../model/service/update-state.js';
import { isWaitingForPort } from '../../../model/task/readiness.js';
import { isAtLeast, isDesiredToRun } from '../../../model/task/state.js';
import type { Service, ServiceDependency, Task } from '../../../proto/types.js';
import { isTaskExpected } from '../../rules/disruption/expected-task.js';
import { findPlannedGap } from '../../rules/disruption/planned-gap.js';
import type { ReconcilePlan, StartBlocker } from '../../rules/tasks/plan.js';
import { wasStoppedWithService, hasTerminated, isOnLostNode, isUnschedulable } from '../../rules/tasks/task.js';
import { computeWaitEnd } from '../../rules/tasks/wait.js';
import type { StoreView } from '../../store/types.js';

/**
 * Returns the dependencies that the replacement of a terminated task must wait for. A service that may run out of
 * restart attempts, or that is starting after a stop, waits as long as a dependency is down. Any other service waits
 * only for a dependency that is starting: it may be useful without the dependency, and loses nothing by trying. A
 * rollback waits only if the service is starting after a stop. A dependency's task whose container runs, but does not
 * listen on its port yet (`isWaitingForPort`), counts as up.
 */
export function findDependencyOutage(service: Service, view: StoreView): StartBlocker | undefined {
  const isStartingAgain = isResuming(service, view);
  if (isRollingBack(service) && !isStartingAgain) return undefined;
  const policy = service.spec.task_template.restart_policy;
  const hasLimitedRestarts = policy?.condition === 'none' || (policy?.max_attempts ?? 0) > 0;
  const direct = service.spec.depends_on;
  const isAwaited = (dependency: RunningDependency): boolean =>
    isStartingAgain || hasLimitedRestarts || dependency.tasks.some((task) => isLikelyToStart(task, view));
  const down = listRunningDependencies(isStartingAgain ? addJobDependencies(direct, view) : direct, view).filter(
    (dependency) => !isConditionMet(dependency, view) && isAwaited(dependency),
  );
  return toStartBlocker(down);
}

function toStartBlocker(down: readonly RunningDependency[]): StartBlocker | undefined {
  if (down.length === 0) return undefined;
  const summary = down
    .map(
      ({ name, condition, service: { stopped } }) =>
        `service ${name} to be ${condition} again${stopped ? ' (it is stopped)' : ''}`,
    )
    .join(', ');
  return { message: `waiting for ${summary}`, summary, services: down.map(({ name }) => name) };
}

/** Returns the required dependencies that are down and about to serve, and makes the plan watch them. */
export function findStartingDependencies(plan: ReconcilePlan, service: Service): StartBlocker | undefined {
  return plan.findStartingDependencies(() => {
    const { view } = plan;
    const required = addJobDependencies(service.spec.depends_on, view).filter((dependency) => dependency.required);
    const awaited = listRunningDependencies(required, view).filter(
      (dependency) =>
        (!isConditionMet(dependency, view) && isAboutToServe(dependency, service, view)) ||
        isAboutToListen(dependency, service),
    );
    plan.watchedServices.push(...awaited.map(({ name }) => name));
    return toStartBlocker(awaited);
  });
}

/**
 * Whether a task with the desired state `ready` must let its dependencies start first. That wait is limited, and counts
 * from when the task is prepared: a service may be useful without them, and nothing else would end it.
 */
export function waitsForStartingDependencies(plan: ReconcilePlan, service: Service, task: Task): boolean {
  const blocker = findStartingDependencies(plan, service);
  if (!blocker) return false;
  plan.watchesOwnTasks = true;
  if (task.status.state !== 'ready') return true;
  if (task.status.err !== blocker.message) {
    plan.reportWait(task, blocker);
    return true;
  }
  const limit = isRollingBack(service) ? limits.rollback_order_wait_ms : limits.restart_order_wait_ms;
  const until = computeWaitEnd(parseTime(task.updated_at), limit, plan.now);
  if (until > plan.now) plan.scheduleWakeup(until);
  return until > plan.now;
}

/**
 * Whether an update gives a site a dependency without a check, which has yet to listen. Its condition is met by then,
 * but the new version would answer its visitors with errors.
 */
function isAboutToListen({ name, tasks }: RunningDependency, dependent: Service): boolean {
  const isNew = dependent.previous_spec?.depends_on.every(({ service }) => service !== name) ?? false;
  const isAwaited = ({ reports_listener, status, crashes }: Task): boolean =>
    reports_listener && crashes === 0 && (status.state === 'starting' || status.listener === 'awaited');
  return isNew && isUpdating(dependent) && tasks.length > 0 && tasks.every(isAwaited);
}

function isConditionMet({ condition, tasks }: RunningDependency, view: StoreView): boolean {
  const requiredState = condition === 'healthy' ? 'running' : 'starting';
  return tasks.some(
    (task) => hasCurrentStatus(task, view) && (isAtLeast(task.status.state, requiredState) || isWaitingForPort(task)),
  );
}

/**
 * Whether the dependency returns from a planned stop, or a rollback has just created it again. A deploy waits
 * for new dependencies elsewhere. Members of one quorum group do not wait for each other, since none may get healthy alone.
 */
function isAboutToServe({ service }: RunningDependency, dependent: Service, view: StoreView): boolean {
  if (listGroupServices(view, service).some(({ id }) => id === dependent.id)) return false;
  if (findPlannedGap(service, view)) return true;
  if (!isRollingBack(dependent)) return false;
  const tasks = [...view.tasks.byService(service.id)];
  if (tasks.length === 0) return !isGlobal(service) && !shouldHaveNoTasks(service);
  const isFirstStart = tasks.every(({ running_since, ran_well }) => running_since === '' && !ran_well);
  return isFirstStart && isTaskExpected(service, view);
}

/**
 * Whether a service with dependencies is starting again after a stop: a slot's last task was stopped with the service,
 * and no new task has left the state `new`.
 */
export function isResuming({ id, spec }: Service, view: StoreView): boolean {
  if (spec.depends_on.length === 0) return false;
  const last = new Map<number | string, Task>();
  for (const task of view.tasks.byService(id)) {
    if (!isDesiredToRun(task)) last.set(task.slot || task.node_id, task);
    else if (task.status.state !== 'new') return false;
  }
  return last.values().some(wasStoppedWithService);
}

/**
 * Adds the dependencies of those dependencies that are jobs. A completed job does not run again, so it would not wait
 * for them itself.
 */
function addJobDependencies(dependencies: readonly ServiceDependency[], view: StoreView): ServiceDependency[] {
  const byName = new Map(dependencies.map((dependency) => [dependency.service, dependency]));
  for (const { service: name, condition } of byName.values()) {
    const other = view.services.byName(name);
    if (!other || (condition !== 'completed' && !isJobService(other))) continue;
    for (const indirect of other.spec.depends_on)
      if (!byName.has(indirect.service)) byName.set(indirect.service, indirect);
  }
  return [...byName.values()];
}

/**
 * Whether a dependency was down when the failed task started, or is down now. Such a failure uses no restart attempt.
 */
export function isFailureExcused(task: Task, service: Service, view: StoreView): boolean {
  const started = task.running_since || task.updated_at;
  const ranBefore = (other: Task): boolean =>
    hasCurrentStatus(other, view) && other.status.state === 'running' && other.running_since <= started;
  return listRunningDependencies(service.spec.depends_on, view).some(({ tasks }) => !tasks.some(ranBefore));
}

interface RunningDependency {
  name: string;
  service: Service;
  condition: ServiceDependency['condition'];
  /** The dependency's tasks that are desired to run and have not terminated. */
  tasks: Task[];
}

/** Returns the dependencies that should be running. Jobs and services without replicas should not. */
function listRunningDependencies(dependencies: readonly ServiceDependency[], view: StoreView): RunningDependency[] {
  return dependencies.flatMap(({ service: name, condition, required }) => {
    const other = view.services.byName(name);
    if (!other || condition === 'completed' || isJobService(other) || other.spec.mode.replicated?.replicas === 0)
      return [];
    if (other.stopped && !required) return [];
    const allTasks = [...view.tasks.byService(other.id)];
    const tasks = allTasks.filter((task) => isDesiredToRun(task) && !hasTerminated(task));
    return tasks.length === 0 && hasCompletedWork(allTasks) ? [] : [{ name, service: other, condition, tasks }];
  });
}

/**
 * Whether a service that is meant to exit, such as one that prepares a volume, has completed successfully. A task whose
 * status has `unheard` does not count: that flag means that the task ended only because its node or engine stopped.
 */
function hasCompletedWork(tasks: readonly Task[]): boolean {
  const last = tasks.at(-1);
  return last?.status.state === 'complete' && !last.status.unheard;
}

/**
 * Whether the task's status is up to date. After a power failure, the store still has the status from before. `unheard`
 * marks the last known status of a task whose node is down.
 */
const hasCurrentStatus = ({ node_id, status }: Task, view: StoreView): boolean =>
  !status.unheard && view.nodes.get(node_id)?.status.state === 'ready';

/** Whether the task can be expected to run soon. */
const isLikelyToStart = (task: Task, view: StoreView): boolean =>
  task.status.state !== 'new' && task.crashes === 0 && !isUnschedulable(task) && !isOnLostNode(task, view);

/**
 * Decides whether a service may start tasks of its current version, by its `depends_on` (Compose Specification,
 * "depends_on"). Until it may, its tasks stay in the state `new` and show what they wait for, and its rolling update
 * does not begin. Once one task of the version has left the state `new`, only restarts may wait again (outage.ts). A
 * rollback to a version that has run before waits only for the jobs that copy its assets.
 *
 * A migration is a job whose completion other services wait for. A `StoreMoment` is a view of the cluster store
 * together with the current time. `plan` collects the writes of one transaction. `plan.waits` is the result of
 * `findDependencyBlocker`, and a change of any service in `plan.watchedServices` triggers another reconciliation.
 */
import { parseTime, type Millis } from '../../../lib/clock.js';
import { hasFailed } from '../../../model/health/slots.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { hasAddresses } from '../../../model/network/needs.js';
import { getTaskReason } from '../../../model/reasons.js';
import {
  findOriginalDeploy,
  hasBeenTried,
  wasRolledBackPast,
  findLastTaskChange,
} from '../../../model/revision/service-history.js';
import { hasVersionSucceeded, isDependencyBehind } from '../../../model/revision/stack-history.js';
import { isSameTaskTemplate } from '../../../model/revision/version.js';
import { isAssetJob } from '../../../model/service/asset-jobs.js';
import { isCompletedInCurrentRun, isGlobal, isJobService } from '../../../model/service/job-runs.js';
import { getJobSize } from '../../../model/service/mode.js';
import { shouldHaveNoTasks } from '../../../model/service/stopped.js';
import { isRollingBack, isUpdating } from '../../../model/service/update-state.js';
import { isReadyForPeers } from '../../../model/task/readiness.js';
import { isAfter, isAtLeast, isDesiredToRun } from '../../../model/task/state.js';
import type { ServiceDependency, Service, ServiceRevision, Task } from '../../../proto/types.js';
import type { ReconcilePlan, StartBlocker } from '../../rules/tasks/plan.js';
import { withOwnerTask } from '../../rules/tasks/pods.js';
import { resolveSlotVersion } from '../../rules/tasks/slot-version.js';
import {
  hasTerminated,
  mayHaveContainer,
  isTaskOutdated,
  isOnLostNode,
  acceptsServiceTasks,
  listSlotTasks,
} from '../../rules/tasks/task.js';
import { computeWaitEnd } from '../../rules/tasks/wait.js';
import type { StoreMoment, StoreView } from '../../store/types.js';
import { listInheritedMigrations } from './migrations.js';
import { findDependencyOutage } from './outage.js';
import { admitToPod } from './pods.js';
import { filterSameSide } from './reap.js';
import { computeStopDeadline, getSlotState } from './slot.js';
import { isDependencyDeadlock } from './voluntary-stop.js';

/** Throttles status messages that contain a count. In a large service, the count changes with every task. */
const MESSAGE_PERIOD_MS: Millis = 1_000;
const ASSET_WAIT_MS: Millis = 60_000;

/** Returns the dependencies that the service waits for, or undefined if its tasks may start. */
export function findDependencyBlocker(snapshot: StoreMoment, service: Service): StartBlocker | undefined {
  if (service.spec.depends_on.length === 0) return undefined;
  const unmet = listAwaitedDependencies(service, snapshot).flatMap((dependency) => {
    const unmetDependency = findUnmetDependency(dependency, service, snapshot);
    return unmetDependency ? { ...unmetDependency, service: dependency.service } : [];
  });
  if (unmet.length === 0) return undefined;
  return {
    message: `waiting for ${unmet.map(({ what, count }) => `${what}${count && ` (${count})`}`).join(', ')}`,
    summary: unmet.map((each) => `${each.what}${each.hasFailed ? ' (it has failed)' : ''}`).join(', '),
    services: unmet.map(({ service }) => service),
  };
}

/**
 * Moves tasks from `new` to `pending`, where the scheduler takes them, once they have their addresses and nothing
 * blocks them. Otherwise updates the status that says what they wait for.
 */
export function admitNewTasks(plan: ReconcilePlan, service: Service): void {
  const { view } = plan;
  for (const task of view.tasks.byService(service.id)) {
    if (plan.isFull) return;
    if (task.status.state !== 'new' || !isDesiredToRun(task)) continue;
    const isOutdated = isTaskOutdated(task, service, view);
    const hasWaited = getTaskReason(task.status) === 'awaits_dependencies';
    // Do not admit an outdated task that was waiting for dependencies, since its version may never have met them. The
    // next reconciliation replaces the task. `filterSameSide` keeps canary tasks and regular tasks apart.
    if (
      isOutdated &&
      hasWaited &&
      isTaskOutdated(task, resolveSlotVersion(filterSameSide(task, listSlotTasks(view, task)), service, view), view)
    )
      continue;
    /**
     * A task that joins the network namespace of another service (`network_owner`) also waits for that service's task.
     */
    const pod = task.spec.network_owner === '' ? undefined : admitToPod(task, service, view);
    const blocker =
      (isOutdated ? undefined : plan.waits) ??
      pod?.waits ??
      (hasWaited ? plan.findDependencyOutage(() => findDependencyOutage(service, view)) : undefined);
    if (!blocker) {
      if (hasAddresses(task)) plan.setWaitingStatus(pod?.owner ? withOwnerTask(task, pod.owner) : task, 'pending');
      else if (getTaskReason(task.status) !== 'awaits_addresses') plan.setWaitingStatus(task, 'new');
      continue;
    }
    plan.watchedServices.push(...blocker.services.filter((name) => !plan.watchedServices.includes(name)));
    if (task.status.message === blocker.message) continue;
    const nextMessageAt = computeWaitEnd(parseTime(task.status.timestamp), MESSAGE_PERIOD_MS, plan.now);
    if (nextMessageAt > plan.now) plan.scheduleWakeup(nextMessageAt);
    else plan.setWaitingStatus(task, 'new', blocker);
  }
}

/**
 * Whether a service that is stopped or scaled to 0 must keep its tasks at present. Services that depend on it, directly or
 * indirectly, are stopping too, and their tasks may need it until they have terminated.
 */
export function waitsForDependents(plan: ReconcilePlan, service: Service): boolean {
  const { view, now } = plan;
  if (!shouldHaveNoTasks(service) || ![...view.tasks.byService(service.id)].some(isDesiredToRun)) return false;
  // Ignore dependency cycles, in which all services would wait for each other. Managers reject them anyway.
  const dependents = [...view.services.values()].filter(
    (other) =>
      shouldHaveNoTasks(other) &&
      dependsOn(other, service.spec.name, view) &&
      !dependsOn(service, other.spec.name, view),
  );
  const isStopping = (task: Task): boolean =>
    mayHaveContainer(task, view) && (isDesiredToRun(task) || computeStopDeadline(task, now) > now);
  const stoppingTasks = dependents.flatMap(({ id }) => [...view.tasks.byService(id)].filter(isStopping));
  if (stoppingTasks.length === 0) return false;
  plan.watchedServices.push(...dependents.map(({ spec }) => spec.name));
  for (const task of stoppingTasks) if (!isDesiredToRun(task)) plan.scheduleWakeup(computeStopDeadline(task, now));
  return true;
}

/** Whether the service depends on the service `name`, directly or indirectly. */
function dependsOn({ spec }: Service, name: string, view: StoreView, visited = new Set<string>()): boolean {
  return spec.depends_on.some((dependency) => {
    if (dependency.service === name) return true;
    if (visited.has(dependency.service)) return false;
    visited.add(dependency.service);
    const next = view.services.byName(dependency.service);
    return next !== undefined && dependsOn(next, name, view, visited);
  });
}

/**
 * For a rollback to a version that has run before, returns until when it waits for its assets. An app may list them only
 * at its start, but had better start without them than leave a bad release serving.
 */
export function findAssetWaitEnd(service: Service, view: StoreView): Millis | undefined {
  if (!service.update_status || !isRollingBack(service)) return undefined;
  const history = view.serviceRevisions.byService(service.id);
  const hasRunBefore = history.length === 0 || hasBeenTried(history);
  return hasRunBefore ? parseTime(service.update_status.started_at) + ASSET_WAIT_MS : undefined;
}

function listAwaitedDependencies(service: Service, { view, now }: StoreMoment): ServiceDependency[] {
  const { depends_on } = service.spec;
  if (hasAdmittedTask(service, view, (task) => !isTaskOutdated(task, service, view))) return [];
  const waitEnd = findAssetWaitEnd(service, view);
  if (waitEnd !== undefined)
    return now < waitEnd ? depends_on.filter((dependency) => isCopyingAssets(dependency, service, view)) : [];
  // A new version also waits for the migrations on which it depends indirectly, through its dependencies.
  return hasStartedBefore(service, view) ? depends_on : [...depends_on, ...listInheritedMigrations(service, view)];
}

/** Whether the rollback that has changed the dependent also runs this job again, and no task of that run has failed. */
function isCopyingAssets(
  { service: name, condition }: ServiceDependency,
  dependent: Service,
  view: StoreView,
): boolean {
  const job = view.services.byName(name);
  if (condition !== 'completed' || !job || job.stack_revision !== dependent.stack_revision) return false;
  const showsFailure = (task: Task): boolean =>
    task.spec_version.index >= job.spec_version.index && (hasFailed(task) || task.crashes > 0);
  return (
    view.serviceRevisions.byService(job.id).at(-1)?.cause === 'rolled_back' &&
    isAssetJob([job.spec, dependent.spec], job.spec) &&
    ![...view.tasks.byService(job.id)].some(showsFailure)
  );
}

/** A forced restart or a scheduled run brings no new code, so it need not wait for the migrations of other services. */
const hasStartedBefore = (service: Service, view: StoreView): boolean =>
  hasAdmittedTask(service, view, (task) => isSameTaskTemplate(task.spec, service.spec.task_template));

function hasAdmittedTask({ id }: Service, view: StoreView, isOfVersion: (task: Task) => boolean): boolean {
  // A version that is deployed a second time waits again, although tasks from its first deploy may still be stored.
  const since = findLastTaskChange(view.serviceRevisions.byService(id))?.spec_version.index ?? 0;
  const isOfThisDeploy = (task: Task): boolean => isDesiredToRun(task) || task.spec_version.index >= since;
  for (const task of view.tasks.byService(id))
    if (hasLeftStateNew(task) && isOfThisDeploy(task) && isOfVersion(task)) return true;
  return false;
}

/**
 * Whether this task, or a predecessor of the same version, has left the state `new`. The predecessor may already be
 * deleted; `ran_well` and `crashes` record how it did.
 */
export const hasLeftStateNew = ({ status, ran_well, crashes }: Task): boolean =>
  isAfter(status.state, 'new') || ran_well || crashes > 0;

/** An unmet dependency. `what` completes "waiting for", and `count` is the progress, or "" if there is none to show. */
interface UnmetDependency {
  what: string;
  count: string;
  hasFailed?: boolean;
}

/** A dependency with `run_skipped` is a job that a rollback has restored. It does not run again, and counts as met. */
function findUnmetDependency(
  dependency: ServiceDependency,
  dependent: Service,
  snapshot: StoreMoment,
): UnmetDependency | undefined {
  const { view } = snapshot;
  const { condition, required } = dependency;
  const service = view.services.byName(dependency.service);
  const name = `service ${dependency.service}`;
  if (!service) return required ? { what: `${name} to be created`, count: '' } : undefined;
  const what = `${name} to be ${condition}`;
  if (needsRolledBackVersion(dependent, condition, service, view))
    return { what: `${name} to be deployed again, since it was rolled back`, count: '' };
  if (service.run_skipped || isDependencyDeadlock(snapshot, service, dependent)) return undefined;
  const { met, of } = countMeetingCondition(condition, service, view);
  if (met < of) {
    if (service.stopped) return required ? { what: `${what} (it is stopped)`, count: '' } : undefined;
    const failed = condition === 'completed' ? countAbandonedSlots(snapshot, service) : 0;
    const count = `${met} of ${of} tasks${failed > 0 ? `; ${failed} failed and will not restart` : ''}`;
    return { what, count, hasFailed: failed > 0 };
  }
  return condition === 'healthy' && isUpdating(service) ? { what, count: 'its update is under way' } : undefined;
}

/**
 * Whether the dependency was rolled back, and is now older than the dependent's current version needs. New code always
 * needs its migration. For a long-running dependency, the dependent is assumed to need a particular version only if one
 * deploy brought the versions of both services. A `stack_revision` of 0 means that the version came from no stack
 * deploy.
 */
function needsRolledBackVersion(
  dependent: Service,
  condition: ServiceDependency['condition'],
  dependency: Service,
  view: StoreView,
): boolean {
  const deploy = findOriginalDeploy(view.serviceRevisions.byService(dependent.id));
  const history = view.serviceRevisions.byService(dependency.id);
  if (!deploy) return false;
  if (deploy.cause === 'created' && isRecreatedAheadOfDependency(deploy, dependency, condition, view)) return true;
  if (!wasRolledBackPast(history, deploy.spec_version.index)) return false;
  const isSameStack = dependent.spec.labels[STACK_LABEL] === dependency.spec.labels[STACK_LABEL];
  const cameTogether =
    deploy.stack_revision !== 0 && history.some((revision) => revision.stack_revision === deploy.stack_revision);
  return condition === 'completed' || (isSameStack && cameTogether);
}

/**
 * The check of `needsRolledBackVersion` for a dependent that a rollback of its stack has created again. The new service
 * has no history of its own, so the stack's revisions are used. `restores` is the number of the revision to which the
 * rollback has returned.
 */
function isRecreatedAheadOfDependency(
  { spec, stack_revision }: ServiceRevision,
  dependency: Service,
  condition: ServiceDependency['condition'],
  view: StoreView,
): boolean {
  const history = view.stackRevisions.byStack(spec.labels[STACK_LABEL] ?? '');
  const rollback = history.find(({ number }) => number === stack_revision);
  const target = history.find(({ number }) => number === rollback?.restores);
  if (!target || hasVersionSucceeded(spec, target, history)) return false;
  return isDependencyBehind(history, dependency.spec, spec, { together: condition !== 'completed' });
}

/** Returns how many of the service's slots or nodes meet the condition (`met`), and how many must (`of`). */
function countMeetingCondition(condition: ServiceDependency['condition'], service: Service, view: StoreView) {
  const metSlots = new Set<string | number>();
  const nodes = isGlobal(service) ? listEligibleNodes(service, view) : undefined;
  for (const task of view.tasks.byService(service.id)) {
    if (task.prepared_ahead || (nodes && !nodes.has(task.node_id))) continue;
    if (meetsCondition(condition, task, service, view)) metSlots.add(nodes ? task.node_id : task.slot);
  }
  // A global service without any node meets no condition. A replicated service is scaled to 0 on purpose, so it meets
  // every condition.
  const of = nodes ? Math.max(1, nodes.size) : countRequiredSlots(condition, service);
  return { met: Math.min(metSlots.size, of), of };
}

/** Returns how many slots or nodes the restart policy has given up on before their work was done. */
function countAbandonedSlots({ view, now }: StoreMoment, service: Service): number {
  const slots = Map.groupBy(view.tasks.byService(service.id), (task) => task.slot || task.node_id);
  const isGivenUp = (tasks: readonly Task[]): boolean =>
    getSlotState(tasks, service, now) === 'finished' && !tasks.some((task) => hasCompleted(task, service, view));
  return [...slots.values()].filter(isGivenUp).length;
}

function listEligibleNodes(service: Service, view: StoreView): Set<string> {
  return new Set([...view.nodes.values()].filter((node) => acceptsServiceTasks(node, service)).map((node) => node.id));
}

function countRequiredSlots(condition: ServiceDependency['condition'], { spec }: Service): number {
  if (!spec.mode.replicated_job) return spec.mode.replicated?.replicas ?? 1;
  const { concurrent, completions } = getJobSize(spec);
  return condition === 'completed' ? completions : Math.min(concurrent, completions);
}

/**
 * A task is `unheard` if its node is down, so that its status is only the last known one. It is `unconfirmed` until its
 * engine's own health check has passed.
 */
function meetsCondition(
  condition: ServiceDependency['condition'],
  task: Task,
  service: Service,
  view: StoreView,
): boolean {
  const isUp = isDesiredToRun(task) && !hasTerminated(task) && !isOnLostNode(task, view) && !task.status.unheard;
  switch (condition) {
    case 'started':
      return (isUp && isAtLeast(task.status.state, 'starting')) || hasCompleted(task, service, view);
    case 'healthy':
      if (isJobService(service) && isCompletedInCurrentRun(task, service)) return true;
      return (
        isUp &&
        isReadyForPeers(task) &&
        !task.status.unconfirmed &&
        !task.canary &&
        !isTaskOutdated(task, service, view)
      );
    case 'completed':
      return hasCompleted(task, service, view);
  }
}

const hasCompleted = (task: Task, service: Service, view: StoreView): boolean =>
  task.status.state === 'complete' && !isTaskOutdated(task, service, view);

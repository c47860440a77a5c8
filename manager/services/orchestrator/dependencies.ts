/**
 * Decides whether a service may start tasks of its current version, by its `depends_on` (Compose Specification,
 * "depends_on"). Until it may, its tasks stay in the state `new` and show what they wait for, and its rolling update
 * does not begin. Once one task of the version has left the state `new`, only restarts may wait again (outage.ts). A
 * rollback to a version that has run before never waits.
 */
import { parseTime, type Millis } from '../../../lib/clock.js';
import { groupBy } from '../../../lib/group-by.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { hasAddresses } from '../../../model/network/needs.js';
import { taskReason } from '../../../model/reasons.js';
import { deployOf, hasBeenTried, hasGoneBack, lastTaskChange } from '../../../model/revision/service-history.js';
import { hasProvedItself, isBehind } from '../../../model/revision/stack-history.js';
import { isSameTask } from '../../../model/revision/version.js';
import { isCompletion, isGlobal, isJob } from '../../../model/service/job-runs.js';
import { jobSize } from '../../../model/service/mode.js';
import { wantsNoTasks } from '../../../model/service/stopped.js';
import { isRollingBack, isUpdating } from '../../../model/service/update-state.js';
import { isReadyForPeers } from '../../../model/task/readiness.js';
import { isAfter, isAtLeast, isWanted } from '../../../model/task/state.js';
import type { ServiceDependency, Service, ServiceRevision, Task } from '../../../proto/types.js';
import type { Moment, Plan, Waits } from '../../rules/tasks/plan.js';
import { joined } from '../../rules/tasks/pods.js';
import { versionFor } from '../../rules/tasks/slot-version.js';
import { hasEnded, isAlive, isDirty, isLost, takesTasks, tasksOfSlot } from '../../rules/tasks/task.js';
import { waitsUntil } from '../../rules/tasks/wait.js';
import type { StoreView } from '../../store/types.js';
import { inheritedMigrations } from './migrations.js';
import { outageOf } from './outage.js';
import { admission } from './pods.js';
import { sideOf } from './reap.js';
import { givenUpAt, slotState } from './slot.js';
import { awaitsDependent } from './voluntary-stop.js';

/** Throttles status messages that contain a count. In a large service, the count changes with every task. */
const MESSAGE_PERIOD_MS: Millis = 1_000;

/** Returns the dependencies that the service waits for, or undefined if its tasks may start. */
export function waitsOf(moment: Moment, service: Service): Waits | undefined {
  const { depends_on } = service.spec;
  if (depends_on.length === 0 || isLetThrough(service, moment.view)) return undefined;
  const migrations = hasStartedBefore(service, moment.view) ? [] : inheritedMigrations(service, moment.view);
  const unmet = [...depends_on, ...migrations].flatMap((dependency) => {
    const found = unmetOf(dependency, service, moment);
    return found ? { ...found, service: dependency.service } : [];
  });
  if (unmet.length === 0) return undefined;
  return {
    message: `waiting for ${unmet.map(({ what, count }) => `${what}${count && ` (${count})`}`).join(', ')}`,
    summary: unmet.map(({ what, hasFailed }) => `${what}${hasFailed ? ' (it has failed)' : ''}`).join(', '),
    services: unmet.map(({ service }) => service),
  };
}

/**
 * Moves tasks from `new` to `pending`, where the scheduler takes them, once they have their addresses and nothing
 * blocks them. Otherwise updates the status that says what they wait for.
 */
export function admit(plan: Plan, service: Service): void {
  const { view } = plan;
  for (const task of view.tasks.byService(service.id)) {
    if (plan.full) return;
    if (task.status.state !== 'new' || !isWanted(task)) continue;
    const isOutdated = isDirty(task, service, view);
    const hasWaited = taskReason(task.status) === 'awaits_dependencies';
    // The task's version may never have met its dependencies. The next reconciliation replaces the task.
    if (
      isOutdated &&
      hasWaited &&
      isDirty(task, versionFor(sideOf(task, tasksOfSlot(view, task)), service, view), view)
    )
      continue;
    const pod = task.spec.network_owner === '' ? undefined : admission(task, service, view);
    const waits =
      (isOutdated ? undefined : plan.waits) ??
      pod?.waits ??
      (hasWaited ? plan.outage(() => outageOf(service, view)) : undefined);
    if (!waits) {
      if (hasAddresses(task)) plan.report(pod?.owner ? joined(task, pod.owner) : task, 'pending');
      else if (taskReason(task.status) !== 'awaits_addresses') plan.report(task, 'new');
      continue;
    }
    plan.heeded.push(...waits.services.filter((name) => !plan.heeded.includes(name)));
    if (task.status.message === waits.message) continue;
    const at = waitsUntil(parseTime(task.status.timestamp), MESSAGE_PERIOD_MS, plan.now);
    if (at > plan.now) plan.wake(at);
    else plan.report(task, 'new', waits);
  }
}

/**
 * Whether a service that is stopped or scaled to 0 must keep its tasks for now. Services that depend on it, directly or
 * indirectly, are stopping too, and their tasks may need it until they have terminated.
 */
export function waitsForDependents(plan: Plan, service: Service): boolean {
  const { view, now } = plan;
  if (!wantsNoTasks(service) || ![...view.tasks.byService(service.id)].some(isWanted)) return false;
  // Ignore dependency cycles, in which all services would wait for each other. Managers reject them anyway.
  const dependents = [...view.services.values()].filter(
    (other) =>
      wantsNoTasks(other) && dependsOn(other, service.spec.name, view) && !dependsOn(service, other.spec.name, view),
  );
  const isStopping = (task: Task): boolean => isAlive(task, view) && (isWanted(task) || givenUpAt(task, now) > now);
  const left = dependents.flatMap(({ id }) => [...view.tasks.byService(id)].filter(isStopping));
  if (left.length === 0) return false;
  plan.heeded.push(...dependents.map(({ spec }) => spec.name));
  for (const task of left) if (!isWanted(task)) plan.wake(givenUpAt(task, now));
  return true;
}

/** Whether the service depends on the service `name`, directly or indirectly. */
function dependsOn({ spec }: Service, name: string, view: StoreView, seen = new Set<string>()): boolean {
  return spec.depends_on.some((dependency) => {
    if (dependency.service === name) return true;
    if (seen.has(dependency.service)) return false;
    seen.add(dependency.service);
    const next = view.services.byName(dependency.service);
    return next !== undefined && dependsOn(next, name, view, seen);
  });
}

function isLetThrough(service: Service, view: StoreView): boolean {
  const history = view.serviceRevisions.byService(service.id);
  if (isRollingBack(service) && (history.length === 0 || hasBeenTried(history))) return true;
  return hasLetThrough(service, view, (task) => !isDirty(task, service, view));
}

/** A forced restart or a scheduled run brings no new code, so it need not wait for the migrations of other services. */
const hasStartedBefore = (service: Service, view: StoreView): boolean =>
  hasLetThrough(service, view, (task) => isSameTask(task.spec, service.spec.task_template));

function hasLetThrough({ id }: Service, view: StoreView, isOfVersion: (task: Task) => boolean): boolean {
  // A version that is deployed a second time waits again, although tasks from its first deploy may still be stored.
  const since = lastTaskChange(view.serviceRevisions.byService(id))?.spec_version.index ?? 0;
  const isOfThisTime = (task: Task): boolean => isWanted(task) || task.spec_version.index >= since;
  for (const task of view.tasks.byService(id))
    if (hasBeenPastNew(task) && isOfThisTime(task) && isOfVersion(task)) return true;
  return false;
}

/**
 * Whether this task, or a predecessor of the same version, has left the state `new`. The predecessor may already be
 * deleted.
 */
export const hasBeenPastNew = ({ status, ran_well, crashes }: Task): boolean =>
  isAfter(status.state, 'new') || ran_well || crashes > 0;

/** An unmet dependency. `what` completes "waiting for", and `count` is the progress, or "" if there is none to show. */
interface Unmet {
  what: string;
  count: string;
  hasFailed?: boolean;
}

function unmetOf(dependency: ServiceDependency, dependent: Service, moment: Moment): Unmet | undefined {
  const { view } = moment;
  const { condition, required } = dependency;
  const service = view.services.byName(dependency.service);
  const name = `service ${dependency.service}`;
  if (!service) return required ? { what: `${name} to be created`, count: '' } : undefined;
  const what = `${name} to be ${condition}`;
  if (needsWhatWasUndone(dependent, condition, service, view))
    return { what: `${name} to be deployed again, since it was rolled back`, count: '' };
  if (service.run_skipped || awaitsDependent(moment, service, dependent)) return undefined;
  const { met, of } = tally(condition, service, view);
  if (met < of) {
    if (service.stopped) return required ? { what: `${what} (it is stopped)`, count: '' } : undefined;
    const failed = condition === 'completed' ? givenUp(moment, service) : 0;
    const count = `${met} of ${of} tasks${failed > 0 ? `; ${failed} failed and will not restart` : ''}`;
    return { what, count, hasFailed: failed > 0 };
  }
  return condition === 'healthy' && isUpdating(service) ? { what, count: 'its update is under way' } : undefined;
}

/**
 * Whether the dependency was rolled back to before a version that the dependent's current version needs. New code
 * always needs its migration. It is assumed to need a particular version of a running service only if one deploy
 * brought both versions.
 */
function needsWhatWasUndone(
  dependent: Service,
  condition: ServiceDependency['condition'],
  dependency: Service,
  view: StoreView,
): boolean {
  const own = deployOf(view.serviceRevisions.byService(dependent.id));
  const history = view.serviceRevisions.byService(dependency.id);
  if (!own) return false;
  if (own.cause === 'created' && returnsWithout(own, dependency, condition, view)) return true;
  if (!hasGoneBack(history, own.spec_version.index)) return false;
  const isSameStack = dependent.spec.labels[STACK_LABEL] === dependency.spec.labels[STACK_LABEL];
  const cameTogether = own.stack_revision !== 0 && history.some((one) => one.stack_revision === own.stack_revision);
  return condition === 'completed' || (isSameStack && cameTogether);
}

/**
 * The check of `needsRolledBackVersion` for a dependent that a rollback of its stack has created again. Only the
 * stack's revisions have its history.
 */
function returnsWithout(
  { spec, stack_revision }: ServiceRevision,
  dependency: Service,
  condition: ServiceDependency['condition'],
  view: StoreView,
): boolean {
  const history = view.stackRevisions.byStack(spec.labels[STACK_LABEL] ?? '');
  const rollback = history.find(({ number }) => number === stack_revision);
  const target = history.find(({ number }) => number === rollback?.restores);
  if (!target || hasProvedItself(spec, target, history)) return false;
  return isBehind(history, dependency.spec, spec, { together: condition !== 'completed' });
}

/** Returns how many of the service's slots or nodes meet the condition (`met`), and how many must (`of`). */
function tally(condition: ServiceDependency['condition'], service: Service, view: StoreView) {
  const places = new Set<string | number>();
  const nodes = isGlobal(service) ? nodesOf(service, view) : undefined;
  for (const task of view.tasks.byService(service.id)) {
    if (nodes && !nodes.has(task.node_id)) continue;
    if (meets(condition, task, service, view)) places.add(nodes ? task.node_id : task.slot);
  }
  // A global service without any node meets no condition. A replicated service is scaled to 0 on purpose, so it meets
  // every condition.
  const of = nodes ? Math.max(1, nodes.size) : slotsOf(condition, service);
  return { met: Math.min(places.size, of), of };
}

/** Returns how many slots or nodes the restart policy has given up on before their work was done. */
function givenUp({ view, now }: Moment, service: Service): number {
  const slots = groupBy(view.tasks.byService(service.id), (task) => task.slot || task.node_id);
  const isGivenUp = (tasks: readonly Task[]): boolean =>
    slotState(tasks, service, now) === 'finished' && !tasks.some((task) => hasCompleted(task, service, view));
  return [...slots.values()].filter(isGivenUp).length;
}

function nodesOf(service: Service, view: StoreView): Set<string> {
  return new Set([...view.nodes.values()].filter((node) => takesTasks(node, service)).map((node) => node.id));
}

function slotsOf(condition: ServiceDependency['condition'], { spec }: Service): number {
  if (!spec.mode.replicated_job) return spec.mode.replicated?.replicas ?? 1;
  const { concurrent, completions } = jobSize(spec);
  return condition === 'completed' ? completions : Math.min(concurrent, completions);
}

function meets(condition: ServiceDependency['condition'], task: Task, service: Service, view: StoreView): boolean {
  const isUp = isWanted(task) && !hasEnded(task) && !isLost(task, view) && !task.status.unheard;
  switch (condition) {
    case 'started':
      return (isUp && isAtLeast(task.status.state, 'starting')) || hasCompleted(task, service, view);
    case 'healthy':
      if (isJob(service) && isCompletion(task, service)) return true;
      return isUp && isReadyForPeers(task) && !task.status.unconfirmed && !task.canary && !isDirty(task, service, view);
    case 'completed':
      return hasCompleted(task, service, view);
  }
}

const hasCompleted = (task: Task, service: Service, view: StoreView): boolean =>
  task.status.state === 'complete' && !isDirty(task, service, view);

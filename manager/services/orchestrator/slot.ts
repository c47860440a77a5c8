/**
 * Reconciles the tasks of one slot: the position of one replica, or one node of a global service. Normally one task of
 * a slot is desired to run. Its successor first has the desired state `ready`, so that its node prepares it, and gets
 * `running` once the old task has stopped. With start-first, both run for a while.
 *
 * `plan` collects the writes of one transaction, and `plan.waits` is set while new tasks must wait for `depends_on`. A
 * task that `follows` another starts after that one has stopped. `stopVoluntarily` stops a task unless it is a member
 * of a clustered store (such as etcd) that cannot spare it. A task is "stranded" if it stays assigned to a node that is
 * down. A pod is a set of services that share a network namespace.
 */
import { must } from '../../../lib/assert.js';
import { parseTime, formatRfc3339, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { listKeptDirectories } from '../../../model/directories/shared-writers.js';
import type { TaskError } from '../../../model/reasons.js';
import { computeMaxStopTime, isDraining } from '../../../model/route/drain.js';
import { isCompletedInCurrentRun, isJobService, isInCurrentRun } from '../../../model/service/job-runs.js';
import { isRunningAndReady } from '../../../model/task/readiness.js';
import { compareStates, isAtLeast, isDesiredToRun } from '../../../model/task/state.js';
import { hasUnconfirmedEnd } from '../../../model/task/writing.js';
import type { Service, Task } from '../../../proto/types.js';
import { findOlderDataError } from '../../rules/datasets/admit.js';
import { findSupersededDataError } from '../../rules/datasets/changes.js';
import { mayRunBesideSuccessors } from '../../rules/placement/draining.js';
import { computeHeadStartDelay } from '../../rules/tasks/head-start.js';
import { STOPPED_FIRST, type ReconcilePlan, type TaskSlot } from '../../rules/tasks/plan.js';
import { listPodPeerTasks } from '../../rules/tasks/pods.js';
import { summarizeSlotHistory, computeTrialPeriod } from '../../rules/tasks/track-record.js';
import { isReplacedAfterDelay, hasAttemptLimit, computeRestartTime, shouldRestart } from '../../rules/tasks/restart.js';
import { findReusedVolumes } from '../../rules/tasks/reused-volumes.js';
import { resolveSlotVersion } from '../../rules/tasks/slot-version.js';
import {
  computeNodeWaitDeadline,
  exitedOnItsOwn,
  hasTerminated,
  mayHaveContainer,
  violatesPlacement,
  hasAvailableNode,
  isAboutToRun,
  isTaskOutdated,
  isFinished,
  isOnLostNode,
  isMisplaced,
  isUnschedulable,
  isStranded,
  createTask,
  isRunningAsDesired,
} from '../../rules/tasks/task.js';
import { getUpdateRules } from '../../rules/tasks/update-rules.js';
import { wouldOpenNewerData } from '../../rules/tasks/image-verdict.js';
import { computeStartTime, computeWaitEnd } from '../../rules/tasks/wait.js';
import { lacksAnonymousVolume } from '../../rules/tasks/anonymous-volumes.js';
import { computeDataWaitDeadline, findSlotDataNode } from '../../rules/volumes/data-node.js';
import {
  awaitsVolumeRecord,
  findStoppingWriter,
  findWriteConflict,
  findVolumeStopReason,
  explainStrandedByVolume,
} from '../../rules/volumes/slot-volumes.js';
import { startsBesideOld, updatesStartFirst } from '../../rules/volumes/task-order.js';
import type { StoreView } from '../../store/types.js';
import { computeExtraStartTime } from './extra-start-time.js';
import { computeFirstStartTime } from './first-start.js';
import { fallBackToStopFirst } from './stop-first-fallback.js';
import { moveBack } from './move-back.js';
import {
  findDependencyOutage,
  findStartingDependencies,
  isFailureExcused,
  waitsForStartingDependencies,
} from './outage.js';
import { findPodStopReason } from './pods.js';
import { chooseQuickChecks } from './quick-checks.js';
import { continueMove } from './relocate.js';
import { findTasksToReschedule, isStuckStarting, NODE_UNHEALTHY } from './unhealthy-nodes.js';
import { stopVoluntarily } from './voluntary-stop.js';

/** In swarmkit's wording. */
const NODE_UNFIT: TaskError = { err: 'assigned node no longer meets constraints', reason_code: 'node_unfit' };
const NEVER_STARTED: TaskError = { err: 'its node went down before it was started', reason_code: 'never_started' };
const STOP_MARGIN_MS = limits.stop_wait_ms; // as in swarmkit, a successor starts after a minute anyway

/**
 * Returns the state of a slot, given all its tasks:
 * - `occupied`: one of its tasks is desired to run.
 * - `finished`: it needs no task, because of the restart policy or because its part of a job is done.
 * - `empty`: it needs a task.
 */
export function getSlotState(
  slotTasks: readonly Task[],
  service: Service,
  now: Millis,
): 'occupied' | 'finished' | 'empty' {
  const tasks = isJobService(service) ? slotTasks.filter((task) => isInCurrentRun(task, service)) : slotTasks;
  if (isJobService(service) && tasks.some((task) => isCompletedInCurrentRun(task, service))) return 'finished';
  if (tasks.some(isDesiredToRun)) return 'occupied';
  const newest = tasks.findLast((task) => task.desired_state !== 'remove');
  if (!newest || !exitedOnItsOwn(newest)) return 'empty';
  // A rollback restarts every slot, even if its task of the earlier spec had finished (as in swarmkit).
  const isDoneInThisVersion = isFinished(newest) && newest.spec_version.index === service.spec_version.index;
  if (service.update_status?.state === 'rollback_started' && !isDoneInThisVersion) return 'empty';
  // Use all tasks of the slot: if a job's task was carried over into the job's current run, its earlier attempts belong
  // to the previous run.
  return shouldRestart(newest, slotTasks, now) ? 'empty' : 'finished';
}

/** Stops the remaining tasks of a finished slot. */
export function closeSlot(plan: ReconcilePlan, slot: TaskSlot): void {
  for (const task of slot.tasks) if (isDesiredToRun(task)) stopTask(plan, task);
}

/**
 * Sets the task's desired state to `shutdown`, or to `complete` if it has completed its part of a job. `cause` is shown
 * by `service ps`.
 */
export function stopTask(plan: ReconcilePlan, task: Task, cause?: TaskError): void {
  const isCompleted = task.job_iteration !== null && task.status.state === 'complete';
  plan.setDesiredState(task, isCompleted ? 'complete' : 'shutdown', cause);
}

/**
 * Creates a task. Its desired state is `ready` while an old task must stop or a dependency must start first, and else
 * `running`. If an update has `prepared` a task of that version in advance, that one is used instead.
 */
export function fillSlot(plan: ReconcilePlan, service: Service, slot: TaskSlot, prepared?: Task): void {
  createSlotTask(plan, resolveSlotVersion(slot.tasks, service, plan.view), slot, { prepared });
}

interface FillOptions {
  /** The task also stays `ready` until then. */
  startAfter?: Millis | undefined;
  prepared?: Task | undefined;
}

/**
 * `service` is in the version that the slot should run. The new task is blocked while it must wait for `depends_on`, or
 * if it is a restart and a dependency is down.
 */
function createSlotTask(
  plan: ReconcilePlan,
  service: Service,
  { place, tasks }: TaskSlot,
  { startAfter, prepared }: FillOptions,
): void {
  const { view } = plan;
  const alive = tasks.filter((task) => delaysSuccessor(task, service, view));
  // The new task takes the place of the serving task, which keeps running until the new one is prepared. A later task
  // may already be stopping.
  const old = alive.findLast((task) => isRunningAsDesired(task, view)) ?? alive.at(-1);
  const isRestart = (tasks.length > 0 || plan.isResuming) && !old;
  const isCurrentVersion = service.spec_version.index === view.services.get(service.id)?.spec_version.index;
  const blocker =
    (isCurrentVersion ? plan.waits : undefined) ??
    (isRestart ? plan.findDependencyOutage(() => findDependencyOutage(service, view)) : undefined);
  /** The node of such a task may return before the new task is placed, so the scheduler's wait is not enough. */
  const hasWriter = tasks.some((task) => listKeptDirectories(task, view).length > 0);
  const mustWait = !blocker && findStartingDependencies(plan, service) !== undefined;
  const follows = old && !startsBesideOld(tasks, service, view) ? old.id : '';
  /**
   * Quick checks are health checks ahead of their interval. A canary gets none. `extra_start_time` gives a slow starter
   * longer to become healthy. `data_node_id` is the node with the slot's volume data.
   */
  const settings = {
    desired_state: startAfter !== undefined || old || hasWriter || mustWait ? 'ready' : 'running',
    start_after: startAfter === undefined ? '' : formatRfc3339(startAfter),
    ...summarizeSlotHistory(plan, tasks, service),
    quick_checks: tasks.at(-1)?.canary ? 'never' : chooseQuickChecks(plan, service, follows !== ''),
    extra_start_time: computeExtraStartTime(plan, tasks, service),
    first_start_time: computeFirstStartTime(view, service, tasks, follows !== ''),
    data_node_id: findSlotDataNode(tasks, service, view),
    follows,
  } as const;
  if (prepared) return plan.activate(prepared, settings);
  const reused = old && follows === '' ? undefined : findReusedVolumes(view, service, tasks, settings);
  plan.createTask({ ...createTask(plan, service, place, settings), ...reused }, blocker);
}

/**
 * Reconciles an occupied slot: replaces tasks that have terminated or are on a wrong node, reduces several tasks to
 * one, and starts a successor when it may start. `mayReplace` says whether the slot may get new tasks now. A task that
 * is moving to another node is left to `continueMove`, or to `moveBack` if its replacement cannot run.
 */
export function reconcileSlot(plan: ReconcilePlan, storedService: Service, slot: TaskSlot, mayReplace: boolean): void {
  const { view } = plan;
  const service = resolveSlotVersion(slot.tasks, storedService, view);
  if (mayReplace && moveBack(plan, service, slot)) return;
  const desiredTasks = slot.tasks.filter(isDesiredToRun);
  const stranded = findStrandedTasks(plan, service, desiredTasks);
  const stuckStarting = findTasksToReschedule(plan, service, desiredTasks);
  const obsolete = desiredTasks.filter(
    (task) =>
      hasTerminated(task) ||
      stuckStarting.includes(task) ||
      findVolumeStopReason(task, service, view) ||
      (task === desiredTasks.at(-1) && lacksAnonymousVolume(task, service.spec, view)) ||
      findPodStopReason(plan, task) ||
      wouldOpenNewerData(view, storedService, task) ||
      findSupersededDataError(view, storedService, task) ||
      isMisplaced(task, service, view, stranded.has(task)) ||
      (task.status.state === 'new' && isTaskOutdated(task, service, view)),
  );
  if (obsolete.length > 0) return replaceTasks(plan, service, slot, obsolete, mayReplace);
  for (const [task, strandReason] of stranded) {
    if ('why' in strandReason) plan.markStrandedWithVolume(task, strandReason.why);
    else plan.markStranded(task, strandReason.until);
  }
  // Wait for the node to return: only then can it be decided which task is kept, and whether an old task still writes
  // to the volume.
  if (stranded.size > 1 || stranded.values().some((strandReason) => 'why' in strandReason)) return;
  if (continueMove(plan, service, desiredTasks)) return;
  if (desiredTasks.length > 1 && keepOneTask(plan, service, desiredTasks)) return;
  for (const task of desiredTasks) if (task.desired_state === 'ready') startWhenUnblocked(plan, service, slot, task);
}

/**
 * Why a task is stranded, that is, stays on a node that is down: because its volume is there (`why`), or else until a
 * time (`until`, undefined for no limit).
 */
type StrandReason = { why: TaskError } | { until: Millis | undefined };

/**
 * Returns the slot's desired tasks that stay on nodes that are down. If any desired task is not on a lost node, none is
 * stranded, because that task does or will do the slot's work.
 */
function findStrandedTasks(
  plan: ReconcilePlan,
  service: Service,
  desiredTasks: readonly Task[],
): Map<Task, StrandReason> {
  const { view } = plan;
  const stranded = new Map<Task, StrandReason>();
  if (!desiredTasks.every((task) => isOnLostNode(task, view))) return stranded;
  const hasOtherNode = (): boolean => plan.hasOpenNode(() => hasAvailableNode(service, view));
  for (const task of desiredTasks) {
    const strandReason = findStrandReason(plan, task, service, hasOtherNode) ?? findPodStrandReason(plan, task);
    if (strandReason) stranded.set(task, strandReason);
  }
  return stranded;
}

/**
 * Returns undefined if the task should be replaced on another node. A task also stays while one of its volumes has no
 * stored record yet, since that record decides whether the task must wait for its node.
 */
function findStrandReason(
  { view, now }: ReconcilePlan,
  task: Task,
  service: Service,
  hasOtherNode: () => boolean,
): StrandReason | undefined {
  const why = explainStrandedByVolume(task, service, view);
  if (why) return { why };
  const until = computeNodeWaitDeadline(task, service, view, now);
  if (until !== undefined || isStranded(task, service, view, hasOtherNode)) return { until };
  return awaitsVolumeRecord(task, service, view) ? { until: undefined } : undefined;
}

/** A task also stays if another task of its pod is stranded. */
function findPodStrandReason(plan: ReconcilePlan, task: Task): StrandReason | undefined {
  const { view } = plan;
  return listPodPeerTasks(task, view).flatMap((peer) => {
    const service = view.services.get(peer.service_id);
    return (service && findStrandReason(plan, peer, service, () => hasAvailableNode(service, view))) ?? [];
  })[0];
}

/** Stops the `obsolete` tasks. Creates a successor if the slot needs one and the restart policy allows it. */
function replaceTasks(
  plan: ReconcilePlan,
  service: Service,
  slot: TaskSlot,
  obsolete: readonly Task[],
  mayReplace: boolean,
): void {
  const { view, now } = plan;
  const last = must(obsolete.at(-1), 'the last task of a slot');
  const hasFailed = exitedOnItsOwn(last);
  /** A failure while a dependency was down uses no restart attempt. */
  const excused = hasFailed && hasAttemptLimit(last) && isFailureExcused(last, service, view);
  const restarts = hasFailed && mayReplace && (excused || shouldRestart(last, slot.tasks, now));
  const restartsAt = hasTerminated(last) ? computeRestartTime(last, service, now) : now;
  if (restarts && restartsAt > now && isReplacedAfterDelay(last) && !isTaskOutdated(last, service, view))
    return plan.scheduleWakeup(restartsAt);
  const isSuccessor = (task: Task): boolean =>
    isDesiredToRun(task) &&
    !obsolete.includes(task) &&
    (!isTaskOutdated(task, service, view) || obsolete.some(({ replaces }) => replaces === task.id));
  const needsSuccessor = mayReplace && (!hasFailed || restarts) && !slot.tasks.some(isSuccessor);
  /** The successor waits until then if the node with the slot's data is down and will probably return. */
  const dataWaitEnd =
    needsSuccessor && obsolete.every(hasTerminated) ? computeDataWaitDeadline(slot.tasks, service, plan) : undefined;
  if (dataWaitEnd !== undefined) return plan.scheduleWakeup(dataWaitEnd);
  if (excused) plan.excuseFailure(last);
  for (const task of obsolete) {
    const isUnfit = !hasTerminated(task) && violatesPlacement(task, service, view);
    const nodeError = isUnfit ? NODE_UNFIT : isStuckStarting(task, service, view) ? NODE_UNHEALTHY : undefined;
    const dataError = hasTerminated(task) ? undefined : findSupersededDataError(view, service, task);
    const cause = findVolumeStopReason(task, service, view) ?? dataError ?? findPodStopReason(plan, task) ?? nodeError;
    stopTask(plan, task, isUnstartedOnLostNode(task, view) ? NEVER_STARTED : cause);
  }
  // With start-first, the old task waits for its successor to run. A successor that has already completed its work has
  // taken over too.
  if (hasFailed && isFinished(last) && !last.canary && !isTaskOutdated(last, service, view)) {
    const isOld = (task: Task): boolean =>
      isDesiredToRun(task) && !obsolete.includes(task) && isTaskOutdated(task, service, view);
    for (const task of slot.tasks.filter(isOld)) stopTask(plan, task);
  }
  if (needsSuccessor)
    createSlotTask(plan, service, slot, { startAfter: hasFailed || restartsAt > now ? restartsAt : undefined });
}

/** Once such a task is told to stop, only its reason code shows that it has written nothing. */
const isUnstartedOnLostNode = (task: Task, view: StoreView): boolean =>
  task.desired_state === 'ready' &&
  task.spec.container_spec.mounts.length > 0 &&
  !hasTerminated(task) &&
  isOnLostNode(task, view);

/**
 * Of several desired tasks, keeps one: a task of the service's current spec, unless that must wait for other services.
 * An old task that serves, or is about to, stops when its successor can take over. Returns false if the caller may
 * start the successor.
 */
function keepOneTask(plan: ReconcilePlan, service: Service, desiredTasks: readonly Task[]): boolean {
  const { view } = plan;
  const mayStart = (task: Task): boolean => task.status.state !== 'new' || !plan.waits;
  const upToDate = desiredTasks.filter((task) => mayStart(task) && !isTaskOutdated(task, service, view));
  const successor = must(findMostAdvanced(upToDate.length > 0 ? upToDate : desiredTasks), 'a wanted task');
  const others = desiredTasks.filter((task) => task !== successor);
  const isWorthKeeping = (task: Task): boolean =>
    isRunningAsDesired(task, view) || (isAboutToRun(task) && successor.follows === task.id);
  const old = upToDate.length > 0 ? findMostAdvanced(others.filter(isWorthKeeping)) : undefined;
  const idle = others.filter((task) => task !== old); // they do not serve, so nothing is lost
  for (const task of idle) plan.setDesiredState(task, 'shutdown');
  if (!old) return idle.length > 0;
  if (successor.follows !== old.id && updatesStartFirst(old, service, view))
    return replaceStartFirst(plan, service, old, successor) || idle.length > 0;
  replaceStopFirst(plan, old, successor, getUpdateRules(service).isStartFirst ? STOPPED_FIRST : undefined);
  return true;
}

/**
 * Keeps the old task running until its successor has its node, image and container. If the successor cannot get them,
 * the service loses nothing.
 */
function replaceStopFirst(plan: ReconcilePlan, old: Task, successor: Task, cause?: TaskError): void {
  const startTime = computeStartTime(successor, plan.now);
  if (startTime > plan.now) plan.scheduleWakeup(startTime);
  else if (isAtLeast(successor.status.state, 'ready')) return void stopVoluntarily(plan, old, cause);
  // The old task may hold the addresses that the successor waits for.
  if (isUnschedulable(successor) && successor.status.state === 'new' && old.networks.length > 0)
    stopVoluntarily(plan, old);
}

/**
 * Keeps the old task running until its successor runs too, and has run long enough. Returns false if the caller may
 * start the successor.
 */
function replaceStartFirst(plan: ReconcilePlan, service: Service, old: Task, successor: Task): boolean {
  if (hasRunLongEnough(plan, service, successor)) {
    stopVoluntarily(plan, old);
    return true;
  }
  plan.watchesOwnTasks = true; // even without an update, as after a change of ports
  if (!isUnschedulable(successor)) return !isAtLeast(successor.status.state, 'assigned');
  fallBackToStopFirst(plan, service, old, successor);
  return true;
}

/**
 * Whether the task is running and ready, and its version has run long enough (the trial period) to show that it does
 * not exit right after its start. A `withdrawn` task is unhealthy. A quick check may have let the task serve before the
 * engine's first successful health check. That "head start" is added to the wait. If only time is missing, schedules a
 * reconciliation.
 */
function hasRunLongEnough(plan: ReconcilePlan, service: Service, task: Task): boolean {
  if (!isRunningAndReady(task) || task.status.withdrawn) return false;
  const { running_since: since } = task;
  const minRunTime = plan.getTrialPeriod(() => computeTrialPeriod(plan, service));
  const until =
    since === '' || minRunTime === 0
      ? plan.now
      : computeWaitEnd(parseTime(since), minRunTime + computeHeadStartDelay(task), plan.now);
  if (until > plan.now) plan.scheduleWakeup(until);
  return until <= plan.now;
}

/** Returns the task that is closest to running; in a tie, the oldest. */
function findMostAdvanced(tasks: readonly Task[]): Task | undefined {
  const rank = (task: Task): number =>
    compareStates(task.status.state, 'new') + compareStates(task.desired_state, 'new');
  return tasks.reduce<Task | undefined>((a, b) => (a && rank(a) >= rank(b) ? a : b), undefined);
}

/**
 * Sets the desired state of a prepared task to `running` once its restart delay has passed and the slot's other tasks
 * have stopped. The wait for those is limited, unless one of them writes to the same copy of a volume, or to
 * shared storage. After a planned stop, its dependencies start first.
 */
function startWhenUnblocked(plan: ReconcilePlan, service: Service, slot: TaskSlot, task: Task): void {
  const { view, now } = plan;
  const stopping = slot.tasks.filter(
    (other) => other !== task && !isDesiredToRun(other) && delaysSuccessor(other, service, view),
  );
  /** Even on a node that is down, which may learn of this start before that stop. */
  const onSameNode = slot.tasks.filter(
    (other) => other.node_id === task.node_id && !isDesiredToRun(other) && hasUnconfirmedEnd(other),
  );
  const awaited = isOnLostNode(task, view) ? [...stopping, ...onSameNode] : stopping;
  if (awaited.some((other) => findWriteConflict(other, service, view))) return;
  if (findStoppingWriter(task, slot.tasks, service, view)) {
    plan.isStranded = true;
    return;
  }
  const startTime = Math.max(computeStartTime(task, now), ...stopping.map((other) => computeStopDeadline(other, now)));
  if (startTime > now) return plan.scheduleWakeup(startTime);
  if (waitsForStartingDependencies(plan, service, task)) return;
  // The old task may have written since this one got its node. The scheduler then holds the next task.
  const olderData = task.follows !== '' && task.node_id !== '' ? findOlderDataError(task, view) : undefined;
  plan.setDesiredState(task, olderData ? 'shutdown' : 'running', olderData);
}

/** Whether a later task of the slot must take this task's container into account. */
const delaysSuccessor = (task: Task, service: Service, view: StoreView): boolean =>
  mayHaveContainer(task, view) &&
  !isStuckStarting(task, service, view) &&
  !(isDraining(task) && mayRunBesideSuccessors(task, service, view));

/** Returns until when a stopping task may delay its successors. */
export function computeStopDeadline(task: Task, now: Millis): Millis {
  return computeWaitEnd(parseTime(task.updated_at), computeMaxStopTime([task]) + STOP_MARGIN_MS, now);
}

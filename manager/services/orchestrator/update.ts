/**
 * Reconciles a service's rolling update: decides which slots (replica positions) get a task of the current spec next,
 * and when the update is complete, paused or rolled back. At most `parallelism` slots are updated at once; each holds
 * one "turn" until its new task has run or failed, and the update's delay has passed.
 *
 * All input is stored, so a new leader continues where the last one stopped. If a command changes the spec during an
 * update, it clears `update_status` (manager/control), and a new update begins. A change that creates no new version,
 * such as scaling, does not affect the update.
 */
import { parseTime, formatRfc3339, type Millis } from '../../../lib/clock.js';
import { allowAddedRoutes } from '../../../model/access/confinement-update.js';
import { servesAsMember } from '../../../model/disruption/availability.js';
import { findQuorumGroup } from '../../../model/disruption/members.js';
import { getUpdateReason, type UpdateMessage } from '../../../model/reasons.js';
import { hasCustomMonitor } from '../../../model/service/monitor.js';
import { isTraefikRoutingToTasks } from '../../../model/service/traefik.js';
import {
  updateIgnoresQuorum,
  isUpdateOnlyMonitoring,
  isRollingBack,
  isUpdatePaused,
  isUpdating,
} from '../../../model/service/update-state.js';
import { isPortOverdue, isRunningAndReady, isRunningButNotReady } from '../../../model/task/readiness.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import type { Service, ServiceSpec, Task, UpdateStatus } from '../../../proto/types.js';
import { mayRollBackTo } from '../../rules/directories/older-data.js';
import { needsFirstRunMonitoring, getPreviousVersionOutcome } from '../../rules/specs/good-version.js';
import { withLatestCredentials, buildRevisionedWrites } from '../../rules/specs/service-history.js';
import { getHeadStart, computeConfirmedUptime } from '../../rules/tasks/head-start.js';
import type { StoreMoment, ReconcilePlan, TaskSlot } from '../../rules/tasks/plan.js';
import {
  buildStatusAfterFailedPull,
  buildStatusAfterRollback,
  computeTrialPeriod,
} from '../../rules/tasks/track-record.js';
import { isMigration } from '../../rules/tasks/slot-version.js';
import {
  exitedOnItsOwn,
  isTaskOutdated,
  isFinished,
  isOnLostNode,
  isUnschedulable,
  isRunningAsDesired,
} from '../../rules/tasks/task.js';
import { getUpdateRules, type UpdateRules } from '../../rules/tasks/update-rules.js';
import { computeWaitEnd } from '../../rules/tasks/wait.js';
import { computeDataWaitDeadline } from '../../rules/volumes/data-node.js';
import { updatesStartFirst } from '../../rules/volumes/task-order.js';
import { findPortConflict } from '../../store/ports.js';
import { listReferencedIds } from '../../store/references.js';
import type { StoreView } from '../../store/types.js';
import { findPreparedTask, getBatchMargin, prepareNextBatch } from './prepare-ahead.js';
import { isLeaving, isMoving } from './relocate.js';
import { fillSlot } from './slot.js';
import { isAwaitingReadiness, findOverdueTask } from './unready.js';
import { reportMemberWait, stopVoluntarily } from './voluntary-stop.js';

const IN_PROGRESS: UpdateMessage = { message: 'update in progress', reason_code: 'in_progress' };
const WATCHING: UpdateMessage = {
  message: 'all tasks are updated, and are watched for late failures',
  reason_code: 'watching',
};

/** A service's update: the current one, the last one, or one that would begin now. */
interface RollingUpdate {
  service: Service;
  rules: UpdateRules;
  /**
   * Tasks created since this time belong to the update, even after it is complete. So a slot in which the update has
   * failed is not tried again.
   */
  since: string;
}

const toRollingUpdate = (service: Service, now: Millis): RollingUpdate => ({
  service,
  rules: getUpdateRules(service),
  since: service.update_status?.started_at || formatRfc3339(now),
});

/** The state of a slot in the update. */
interface SlotProgress {
  slot: TaskSlot;
  /**
   * Whether the update has yet to create a task in the slot: the slot has no task of the current spec, or those that it
   * had have failed.
   */
  pending: boolean;
  /**
   * Whether the update replaces, or has replaced, the slot's task. False for a slot that was already up to date and has
   * only lost a task.
   */
  touched: boolean;
  /**
   * Whether the slot had no task before the update began, because the service was scaled up since. Such a slot takes no
   * turn, since its start stops nothing.
   */
  isNew: boolean;
  /**
   * The update's first task in the slot that has run or exited on its own. If there is none, its first task that is
   * desired to run.
   */
  first: Task | undefined;
  /** When `first` began to run, or exited before it ran. */
  settledAt: Millis | undefined;
  /**
   * Whether a new task of the slot, created for whatever reason, has neither run nor terminated yet, so that the slot
   * may have no running task. False if `pending`.
   */
  underWay: boolean;
  /** The update's task that counts as the slot's failure: it has exited early, or has not been ready for too long. */
  failed: Task | undefined;
}

/**
 * Sets the start time of an update that a command has begun, or whose start time is in the future because the clock was
 * set back. This time determines which tasks belong to the update. The leader creates those tasks, so it must come from
 * the leader's clock, not from the manager that received the command. Returns whether it changed the service.
 */
export function setUpdateStartTime(plan: ReconcilePlan, service: Service): boolean {
  const status = service.update_status;
  if (!status || !isUpdating(service)) return false;
  if (!status.undated && parseTime(status.started_at) <= plan.now) return false;
  setUpdateStatus(plan, service, { started_at: formatRfc3339(plan.now), undated: false });
  return true;
}

/**
 * Drops the spec to which a failure would roll back, if another service got its published port before the update began.
 * While both services claim the port, neither can be changed, and this one cannot be rolled back. Returns whether it
 * changed the service.
 */
export function forgetPreviousSpec(plan: ReconcilePlan, service: Service): boolean {
  const { spec, previous_spec: previous, update_status: status } = service;
  if (!previous || status?.state !== 'updating' || spec.update_config?.failure_action !== 'rollback') return false;
  if (!findPortConflict({ ...service, spec: previous }, (key) => plan.view.services.byPort(key))) return false;
  plan.updateService({ ...service, previous_spec: null });
  return true;
}

/** Takes the next step of the update. Call it only when the slots themselves need no changes. */
export function reconcileUpdate(plan: ReconcilePlan, service: Service, slots: readonly TaskSlot[]): void {
  if (isUpdatePaused(service)) return;
  const isActive = isUpdating(service);
  if (!isActive && !slots.some((slot) => findOutdatedTask(slot, service, plan.view)))
    return beginMonitoring(plan, service, slots);
  const update = toRollingUpdate(service, plan.now);
  const slotProgress = slots.map((slot) => computeSlotProgress(plan, update, slot));
  const isPending = slotProgress.some(({ pending }) => pending);
  if ((service.update_status?.state ?? 'none') === 'none') {
    if (!isPending) return;
    setUpdateStatus(plan, service, { state: 'updating', started_at: update.since, ...IN_PROGRESS });
  }
  const culprit = isActive ? findFailureCause(update, slotProgress) : undefined;
  if (culprit) pauseOrRollBack(plan, service, toUpdateFailure(culprit));
  else if (isPending) updateNextSlots(plan, update, slotProgress);
  else if (isActive) completeAfterMonitoring(plan, update, slotProgress);
}

/**
 * Monitors the first tasks of a version that was deployed while the service had no tasks, just as an update monitors
 * its new tasks. A rollback then keeps the number of replicas.
 */
function beginMonitoring(plan: ReconcilePlan, service: Service, slots: readonly TaskSlot[]): void {
  const { spec, previous_spec: previous } = service;
  if (!previous || !slots.some(({ tasks }) => tasks.some(isDesiredToRun)) || !needsFirstRunMonitoring(plan, service))
    return;
  const [started_at = ''] = slots
    .flatMap(({ tasks }) => tasks.filter(isDesiredToRun).map((task) => task.created_at))
    .sort();
  const watched = { ...service, previous_spec: { ...previous, mode: spec.mode }, update_status: null };
  setUpdateStatus(plan, watched, { state: 'updating', started_at, ...IN_PROGRESS });
}

/** Returns the task that failed last, if more tasks have failed than the update allows. */
function findFailureCause({ rules }: RollingUpdate, slotProgress: readonly SlotProgress[]): Task | undefined {
  if (rules.failureAction === 'continue') return undefined;
  // Each slot counts as at most one failure. If the ratio tolerates a failure, the restart policy handles the task's
  // restarts.
  const touched = slotProgress.filter((progress) => progress.touched);
  const failed = touched.flatMap((progress) => progress.failed ?? []);
  if (failed.length / touched.length <= rules.maxFailureRatio) return undefined;
  return failed.reduce<Task | undefined>((a, b) => (a && a.updated_at > b.updated_at ? a : b), undefined);
}

function updateNextSlots(
  plan: ReconcilePlan,
  { service, rules }: RollingUpdate,
  slotProgress: readonly SlotProgress[],
): void {
  const { view, now } = plan;
  const isQuorumMember = findQuorumGroup(service.spec, view.cluster()) !== undefined;
  let freeTurns = isQuorumMember ? 1 : rules.parallelism;
  const margin = getBatchMargin(service, view);
  const trial = computeTrialPeriod({ view, now: now - margin }, service);
  // Behind Traefik, old tasks keep serving beside the new ones. Without a limit, a large service would need twice the
  // resources.
  const isBounded = rules.isStartFirst && isTraefikRoutingToTasks(service.spec.labels);
  let overlapLeft = isBounded ? Math.max(rules.parallelism, Math.ceil(slotProgress.length / 2)) : Infinity;
  const isStopping = (task: Task): boolean =>
    !isDesiredToRun(task) && task.status.state === 'running' && !isOnLostNode(task, view);
  // An update that ignores the quorum would otherwise wait for the turn of a member that cannot start.
  const isGivenUp = ({ tasks }: TaskSlot): boolean =>
    updateIgnoresQuorum(service) &&
    tasks.filter(isDesiredToRun).every((task) => isUnschedulable(task) || isOnLostNode(task, view));
  const pending: TaskSlot[] = [];
  for (const { slot, pending: isPending, underWay, settledAt, first, isNew } of slotProgress) {
    const isUnready = !isPending && isAwaitingReadiness(plan, slot);
    if (isNew && !isUnready) continue;
    // The slot may wait for the node with its data, since on another node its next task would find an empty volume.
    // Meanwhile it has no running task, so it holds a turn, and no other slot loses its task too.
    const dataWaitEnd = computeDataWaitDeadline(slot.tasks, service, plan);
    const delay = first && hasFailedEarly(first, rules) ? rules.delay : Math.max(rules.delay, trial);
    const until = dataWaitEnd ?? (settledAt === undefined ? now : computeWaitEnd(settledAt, delay + margin, now));
    if (until > now) plan.scheduleWakeup(until);
    if ((underWay || isUnready || until > now) && !isGivenUp(slot)) freeTurns--;
    if (slot.tasks.some(isStopping)) overlapLeft--;
    if (isPending && dataWaitEnd === undefined) pending.push(slot);
  }
  let next: Task | undefined;
  for (const slot of pending.sort((a, b) => rankSlot(a, service, view) - rankSlot(b, service, view))) {
    const member = isQuorumMember ? slot.tasks.find((task) => servesAsMember(task, view)) : undefined;
    // A broken member of a quorum group needs no turn: it may become ready only when the others have the fix too.
    const hasTurn = (freeTurns-- > 0 && overlapLeft-- > 0) || (isQuorumMember && !member);
    if (plan.isFull) return;
    if (hasTurn) updateSlot(plan, service, slot);
    else if (!member) break;
    else next ??= member;
  }
  if (next) reportMemberWait(plan, next);
  if (plan.changes.length === 0) prepareNextBatch(plan, service, pending);
}

function updateSlot(plan: ReconcilePlan, service: Service, slot: TaskSlot): void {
  const { view } = plan;
  // A task of the current spec does not keep running: it has failed, which is why the slot gets another one.
  const keepsRunning = (task: Task): boolean =>
    isTaskOutdated(task, service, view) && (isRunningAsDesired(task, view) || updatesStartFirst(task, service, view));
  const leaving = slot.tasks.filter((task) => isDesiredToRun(task) && !keepsRunning(task));
  if (!leaving.every((task) => stopVoluntarily(plan, task))) return;
  const prepared = findPreparedTask(slot, service, view);
  fillSlot(plan, service, slot, prepared && isDesiredToRun(prepared) ? prepared : undefined);
}

/**
 * Returns the slot's position in the update order: lower is earlier. First come slots whose task is not running or not
 * ready, since their update interrupts nothing. Then come tasks that must leave their node anyway. Tasks that fit on no
 * node come last: their successors may not fit either, and would delay the others.
 */
function rankSlot({ tasks }: TaskSlot, service: Service, view: StoreView): number {
  const desired = tasks.filter(isDesiredToRun);
  if (desired.some((task) => isRunningAndReady(task) && isLeaving(task, service, view))) return 1;
  if (desired.some((task) => isRunningAndReady(task) && !isOnLostNode(task, view))) return 2;
  return desired.some(isUnschedulable) ? 3 : 0;
}

/** Completes the update once its last task has been monitored for the `monitor` period. */
function completeAfterMonitoring(
  plan: ReconcilePlan,
  update: RollingUpdate,
  slotProgress: readonly SlotProgress[],
): void {
  const { service } = update;
  const firstTasks = slotProgress.flatMap(({ first }) => first ?? []);
  if (!isMonitoringOver(plan, update, slotProgress)) return syncWatchingStatus(plan, service, firstTasks);
  const failed = slotProgress.filter((progress) => progress.failed);
  const failureNote = failed.length === 0 ? '' : `, but ${failed.length} of ${firstTasks.length} tasks failed`;
  const { update_status: status } = service;
  const isRollback = status?.state === 'rollback_started';
  // If no task has failed, a waiting command has no other cause to show, so the message keeps it.
  const reason = getUpdateReason(status);
  const cause = status && (reason === 'answered_worse' || reason === 'port_overdue') ? `; ${status.message}` : '';
  setUpdateStatus(plan, service, {
    state: isRollback ? 'rollback_completed' : 'completed',
    completed_at: formatRfc3339(plan.now),
    message: `${isRollback ? 'rollback' : 'update'} completed${failureNote}${cause}`,
    reason_code: 'completed',
  });
}

function isMonitoringOver(
  plan: ReconcilePlan,
  { service, rules, since }: RollingUpdate,
  slotProgress: readonly SlotProgress[],
): boolean {
  const { view, now } = plan;
  const firstTasks = slotProgress.flatMap(({ first }) => first ?? []);
  if (firstTasks.some((task) => findSettleTime(task) === undefined)) return false;
  if (slotProgress.some(({ slot, first }) => first && isAwaitingReadiness(plan, slot))) return false;
  // An unhealthy task counts as failed only when it has terminated, which may take its whole grace period.
  if (firstTasks.some((task) => (task.status.withdrawn || task.status.unconfirmed) && isRunningAsDesired(task, view)))
    return false;
  const times = [parseTime(since), ...slotProgress.flatMap((progress) => progress.settledAt ?? [])];
  const headStarters = isRollingBack(service)
    ? []
    : firstTasks.filter((task) => task.running_since !== '' && getHeadStart(task) > 0);
  const until = Math.max(
    ...headStarters.map((task) =>
      computeWaitEnd(parseTime(task.running_since), getHeadStart(task) + rules.monitor, now),
    ),
    ...times.map((at) => computeWaitEnd(at, rules.monitor, now)),
  );
  if (until > now) plan.scheduleWakeup(until);
  return until <= now;
}

/**
 * Sets the reason `watching` when all new tasks have passed their quick checks, and only the monitoring period remains.
 * A deploy need not wait for that period.
 */
function syncWatchingStatus(plan: ReconcilePlan, service: Service, firstTasks: readonly Task[]): void {
  if (isRollingBack(service) || holdsResourcesForRollback(service)) return;
  const hasPassedChecks = (task: Task): boolean =>
    task.status.passed_quick_checks && isRunningAndReady(task) && !task.status.withdrawn;
  const hasEvidence =
    firstTasks.length > 0 && firstTasks.every(hasPassedChecks) && !hasCustomMonitor(service.spec.update_config);
  if (hasEvidence !== isUpdateOnlyMonitoring(service))
    setUpdateStatus(plan, service, hasEvidence ? WATCHING : IN_PROGRESS);
}

/**
 * Whether the previous spec holds a secret, config, network, port or route that a command after the deploy may want to
 * remove or to use.
 */
function holdsResourcesForRollback({ spec, previous_spec: previous }: Service): boolean {
  const listClaims = (candidate: ServiceSpec): (string | number)[] => [
    ...(['secret', 'config', 'network'] as const).flatMap((kind) => listReferencedIds(candidate, kind)),
    ...(candidate.endpoint_spec?.ports ?? []).map(({ published_port }) => published_port),
    ...candidate.routes.map(({ host, path }) => `${host}${path}`),
  ];
  const currentClaims = listClaims(spec);
  return listClaims(previous ?? spec).some((claim) => !currentClaims.includes(claim));
}

/** Why an update cannot continue. `because` completes a sentence that begins like "update paused". */
export interface UpdateFailure {
  /** The task that caused the failure. Undefined if no single task did. */
  culprit?: Task;
  because: string;
  reason_code: 'task_failed' | 'port_overdue' | 'answered_worse';
}

export function toUpdateFailure(culprit: Task): UpdateFailure {
  const { id, status } = culprit;
  if (isPortOverdue(culprit))
    return { culprit, reason_code: 'port_overdue', because: `since task ${id} is not ready: ${status.err}` };
  const because = isRunningButNotReady(culprit)
    ? `since task ${id} is ${status.err}`
    : `due to failure or early termination of task ${id}`;
  return { culprit, reason_code: 'task_failed', because };
}

export function pauseOrRollBack(
  plan: ReconcilePlan,
  service: Service,
  { culprit, because, reason_code }: UpdateFailure,
): void {
  const { previous_spec: previous } = service;
  const mayRollBack = getUpdateRules(service).failureAction === 'rollback' && !isMigration(service, plan.view);
  if (service.update_status?.state === 'rollback_started') {
    // A rollback is never rolled back. The messages are swarmkit's, which says "rollback" only if the failure action is
    // `rollback`.
    const message = `${mayRollBack ? 'rollback' : 'update'} paused ${because}`;
    setUpdateStatus(plan, service, { state: 'rollback_paused', message, reason_code });
  } else if (mayRollBack && getPreviousVersionOutcome(plan, service) === 'failed') {
    const message = `update paused ${because}; the version before has failed too`;
    setUpdateStatus(plan, service, { state: 'paused', message, reason_code: 'previous_failed_too' });
  } else if (mayRollBack && previous && !mayRollBackTo(plan.view, service, previous)) {
    const message = `update paused ${because}; the version before would get older data`;
    setUpdateStatus(plan, service, { state: 'paused', message, reason_code });
  } else if (mayRollBack && previous) {
    const isUntried = culprit?.status.state === 'rejected' && !culprit.status.final;
    const auto_update_status = isUntried
      ? buildStatusAfterFailedPull(service, culprit.status.err, plan.now)
      : buildStatusAfterRollback(service, previous);
    const restored: Service = {
      ...service,
      spec: withLatestCredentials(plan.view, service, previous),
      previous_spec: null,
      versions_before_scaling: [],
      auto_update_status,
      update_status: null,
    };
    const next = withUpdateStatus(restored, {
      state: 'rollback_started',
      started_at: formatRfc3339(plan.now),
      message: `update rolled back ${because}`,
      reason_code,
    });
    // The rollback is attributed to the user of the failed update, so it has the same restrictions (confinement).
    const attribution = service.confinement && {
      confinement: allowAddedRoutes(service.confinement, service.spec, next.spec),
    };
    plan.changes.push(
      ...buildRevisionedWrites(plan, service, next, { ...attribution, cause: 'rolled_back', hasFailed: !isUntried }),
    );
  } else setUpdateStatus(plan, service, { state: 'paused', message: `update paused ${because}`, reason_code });
}

/** A message can only be changed together with its reason code. */
type StatusChange = Partial<Omit<UpdateStatus, keyof UpdateMessage>> & (UpdateMessage | { message?: never });

export function setUpdateStatus(plan: ReconcilePlan, service: Service, change: StatusChange): void {
  plan.updateService(withUpdateStatus(service, change));
}

function withUpdateStatus(service: Service, change: StatusChange): Service {
  const old = service.update_status ?? {
    state: 'none',
    started_at: '',
    completed_at: '',
    message: '',
    undated: false,
    reason_code: '',
    awaited_services: [],
    canary: null,
  };
  return { ...service, update_status: { ...old, ...change } };
}

/**
 * Returns the task that the update must replace in the slot. If no task is desired to run, that is the last task, if it
 * is outdated.
 */
function findOutdatedTask({ tasks }: TaskSlot, service: Service, view: StoreView): Task | undefined {
  const desired = tasks.filter(isDesiredToRun);
  const candidates = desired.length > 0 ? desired : tasks.slice(-1);
  return candidates.findLast((task) => isTaskOutdated(task, service, view));
}

function computeSlotProgress(moment: StoreMoment, update: RollingUpdate, slot: TaskSlot): SlotProgress {
  const { view } = moment;
  const { service, rules, since } = update;
  const { tasks } = slot;
  const outdated = findOutdatedTask(slot, service, view);
  // The update's tasks in a slot come after the task that they replace.
  const later = outdated ? tasks.slice(tasks.indexOf(outdated) + 1) : tasks;
  const updateTasks = later.filter((task) => belongsToUpdate(task, service, since, view));
  // A task that was abandoned before it ran, because its node was lost, does not count. Its successor does.
  const first = updateTasks.find((task) => findSettleTime(task) !== undefined) ?? updateTasks.find(isDesiredToRun);
  const settled = first && findSettleTime(first);
  const upToDate = tasks.filter((task) => isDesiredToRun(task) && !isTaskOutdated(task, service, view));
  const isDue = (outdated !== undefined && upToDate.length === 0) || isFailing(moment, update, slot);
  // A task that was evicted before it ran does not count as an attempt.
  const isTried = updateTasks.some((task) => isDesiredToRun(task) || exitedOnItsOwn(task));
  const pending = isDue && !isTried;
  const before = updateTasks[0] && tasks[tasks.indexOf(updateTasks[0]) - 1];
  const wasHealthy =
    before && !isTaskOutdated(before, service, view) && before.running_since !== '' && !hasFailedEarly(before, rules);
  const isNew = !pending && tasks.length > 0 && tasks[0] === updateTasks[0];
  const touched = pending || (first !== undefined && !wasHealthy);
  // A task that waits for its restart delay, or for resources on a node, may wait for long, and has not taken a turn.
  const hasStartingTask = upToDate.some(
    (task) => findSettleTime(task) === undefined && task.start_after === '' && !isUnschedulable(task),
  );
  const underWay = !pending && (isMoving(slot) || (first ? settled === undefined : hasStartingTask));
  const failed = first && (hasFailedEarly(first, rules) ? first : findOverdueTask(moment, slot));
  return { slot, pending, touched, isNew, first, settledAt: settled, underWay, failed };
}

/**
 * Whether tasks of the current spec have failed in the slot, and none has done better since. An update that resumes
 * after a pause begins with these slots, and stops no other task until they run.
 */
function isFailing(moment: StoreMoment, { service, rules }: RollingUpdate, slot: TaskSlot): boolean {
  const { view, now } = moment;
  const { tasks } = slot;
  const state = service.update_status?.state ?? 'none';
  if (state !== 'none' && state !== 'updating') return false;
  if (findOverdueTask(moment, slot)) return true;
  const lastExitIndex = tasks.findLastIndex((task) => exitedOnItsOwn(task) && !isTaskOutdated(task, service, view));
  const last = tasks[lastExitIndex];
  if (!last || !hasFailedEarly(last, rules)) return false;
  const later = tasks.slice(lastExitIndex + 1);
  if (later.some((task) => task.running_since !== '' && parseTime(task.running_since) + rules.monitor < now))
    return false;
  return last.status.state !== 'complete' || isDesiredToRun(last) || later.some(isDesiredToRun);
}

/**
 * Returns how many slots have a task that is starting or not ready. Slots that are moving, are new, or wait for
 * resources on a node do not count.
 */
export function countTurnsTaken(plan: ReconcilePlan, service: Service, slots: readonly TaskSlot[]): number {
  const update = toRollingUpdate(service, plan.now);
  return slots.filter((slot) => {
    const { first, underWay } = computeSlotProgress(plan, update, slot);
    const isStarting = underWay && !hasNeverRun(slot) && !(first && isUnschedulable(first));
    return !isMoving(slot) && (isStarting || isAwaitingReadiness(plan, slot));
  }).length;
}

/** Whether no task of the slot has run yet, as after scaling up. Starting such a slot interrupts nothing. */
const hasNeverRun = ({ tasks }: TaskSlot): boolean =>
  tasks.every((task) => task.running_since === '' && !task.ran_well);

/**
 * Whether the task was created by this update, or by a restart during it. Its spec distinguishes it from tasks of other
 * versions, and its creation time from an earlier attempt with the same spec.
 */
export function belongsToUpdate(task: Task, service: Service, since: string, view: StoreView): boolean {
  return task.created_at >= since && !isTaskOutdated(task, service, view);
}

/** Returns when the task began to run, or failed before it ran. Returns undefined if neither has happened yet. */
export function findSettleTime(task: Task): Millis | undefined {
  if (task.running_since !== '') return parseTime(task.running_since);
  return exitedOnItsOwn(task) || isPortOverdue(task) ? parseTime(task.updated_at) : undefined;
}

/** Whether the task exited on its own before it ran or within the monitoring period, without completing its work. */
function hasFailedEarly(task: Task, { failsWithin }: UpdateRules): boolean {
  if (!exitedOnItsOwn(task) || isFinished(task)) return false;
  return computeConfirmedUptime(task) <= failsWithin;
}

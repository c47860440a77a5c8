/**
 * Reconciles a service's rolling update: decides which slots get a task of the current spec next, and when the update
 * is complete, paused or rolled back. At most `parallelism` slots are updated at once; each holds one "turn" until its
 * new task has run or failed, and the update's delay has passed. `plan` collects the writes of one transaction. In a
 * slot's progress, `first` is the update's first task there, `settledAt` is when that task began to run (or exited
 * before it ran), and `isNew` marks a slot that a scale-up has added since.
 *
 * All input is stored, so a new leader continues where the last one stopped. If a command changes the spec during an
 * update, it clears `update_status` (manager/control), and a new update begins. A change that creates no new version,
 * such as scaling, does not affect the update.
 */
import { parseTime, formatRfc3339 } from '../../../lib/clock.js';
import { servesAsMember } from '../../../model/disruption/availability.js';
import { findQuorumGroup } from '../../../model/disruption/members.js';
import { getUpdateReason, type UpdateMessage } from '../../../model/reasons.js';
import { isDraining } from '../../../model/route/drain.js';
import { FAILURE_FREE_MS, hasCustomMonitor } from '../../../model/service/monitor.js';
import { isTraefikRoutingToTasks } from '../../../model/service/traefik.js';
import {
  updateIgnoresQuorum,
  isUpdateOnlyMonitoring,
  isRollingBack,
  isUpdatePaused,
  isUpdating,
} from '../../../model/service/update-state.js';
import { isRunningAndReady } from '../../../model/task/readiness.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import type { Service, ServiceSpec, Task } from '../../../proto/types.js';
import { needsFirstRunMonitoring } from '../../rules/specs/good-version.js';
import { getHeadStart } from '../../rules/tasks/head-start.js';
import { isOlderThanData } from '../../rules/tasks/image-verdict.js';
import type { ReconcilePlan, TaskSlot } from '../../rules/tasks/plan.js';
import { computeTrialPeriod } from '../../rules/tasks/track-record.js';
import {
  isAboutToRun,
  isTaskOutdated,
  isOnLostNode,
  isUnschedulable,
  isRunningAsDesired,
} from '../../rules/tasks/task.js';
import { getUpdateRules } from '../../rules/tasks/update-rules.js';
import { computeWaitEnd } from '../../rules/tasks/wait.js';
import { computeDataWaitDeadline } from '../../rules/volumes/data-node.js';
import { updatesStartFirst } from '../../rules/volumes/task-order.js';
import { findPortConflict } from '../../store/ports.js';
import { listReferencedIds } from '../../store/references.js';
import type { StoreView } from '../../store/types.js';
import { findPreparedTask, getPreparedBatchDelay, prepareNextBatch } from './prepare-ahead.js';
import { isLeaving } from './relocate.js';
import { fillSlot } from './slot.js';
import { activateStartedTask, hasStartedAhead } from './start-ahead.js';
import { isAwaitingReadiness } from './unready.js';
import {
  computeSlotProgress,
  findOutdatedTask,
  findSettleTime,
  hasFailedEarly,
  toRollingUpdate,
  type RollingUpdate,
  type SlotUpdateProgress,
} from './update-progress.js';
import { pauseOrRollBack, setUpdateStatus, toUpdateFailure } from './update-status.js';
import { reportMemberWait, stopVoluntarily } from './voluntary-stop.js';

const IN_PROGRESS: UpdateMessage = { message: 'update in progress', reason_code: 'in_progress' };
const ONLY_MONITORING: UpdateMessage = {
  message: 'all tasks are updated, and are watched for late failures',
  reason_code: 'watching',
};

/**
 * Sets the start time of an update that has none yet (`undated`), or whose start time is in the future because the
 * clock was set back. This time determines which tasks belong to the update. The leader creates those tasks, so the
 * time must come from the leader's clock, not from the manager that received the command. Returns whether it changed
 * the service.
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
 * While both services reserve the port, neither can be changed, and this one cannot be rolled back. Returns whether it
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
  if (isUpdatePaused(service)) return continueAfterRecovery(plan, service, slots);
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
  const lastFailedTask = isActive ? findFailureCause(update, slotProgress) : undefined;
  const failure = lastFailedTask && toUpdateFailure(lastFailedTask);
  if (failure) pauseOrRollBack(plan, service, failure);
  else if (isPending) updateNextSlots(plan, update, slotProgress);
  else if (isActive) completeAfterMonitoring(plan, update, slotProgress);
}

/**
 * Completes a paused update that has no task left to replace, once its tasks have long run without a failure. A program
 * may exit at its first start, as when its database is not ready, and then work. An app upgrade then also resumes, since
 * its old tasks can neither return nor start again.
 */
function continueAfterRecovery(plan: ReconcilePlan, service: Service, slots: readonly TaskSlot[]): void {
  const { view, now } = plan;
  const isServing = (task: Task): boolean =>
    isRunningAndReady(task) &&
    isRunningAsDesired(task, view) &&
    !task.status.withdrawn &&
    !task.canary &&
    !isTaskOutdated(task, service, view);
  const isRollback = service.update_status?.state === 'rollback_paused';
  const desired = slots.map(({ tasks }) => tasks.filter(isDesiredToRun));
  const { current = [], superseded = [] } = Object.groupBy(desired.flat(), (task) =>
    !isRollback && isOlderThanData(view, service, task.spec) ? 'superseded' : 'current',
  );
  if (current.length === 0 || desired.some((tasks) => tasks.length === 0) || !current.every(isServing)) return;
  const since = current.reduce((last, task) => Math.max(last, parseTime(task.running_since)), 0);
  const until = computeWaitEnd(since, Math.max(FAILURE_FREE_MS, getUpdateRules(service).monitor), now);
  if (until > now) return plan.scheduleWakeup(until);
  if (superseded.length > 0)
    return setUpdateStatus(plan, service, { state: 'updating', started_at: formatRfc3339(now), ...IN_PROGRESS });
  setUpdateStatus(plan, service, {
    state: isRollback ? 'rollback_completed' : 'completed',
    completed_at: formatRfc3339(now),
    message: `${isRollback ? 'rollback' : 'update'} completed, since its tasks have recovered`,
    reason_code: 'completed',
  });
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
  const monitored = { ...service, previous_spec: { ...previous, mode: spec.mode }, update_status: null };
  setUpdateStatus(plan, monitored, { state: 'updating', started_at, ...IN_PROGRESS });
}

/** Returns the task that failed last, if more tasks have failed than the update allows. */
function findFailureCause({ rules }: RollingUpdate, slotProgress: readonly SlotUpdateProgress[]): Task | undefined {
  if (rules.failureAction === 'continue') return undefined;
  // `touched` are the slots that the update has reached. Each counts as at most one failure. If the ratio tolerates a
  // failure, the restart policy handles the task's restarts.
  const touched = slotProgress.filter((progress) => progress.touched);
  const failed = touched.flatMap((progress) => progress.failed ?? []);
  if (failed.length / touched.length <= rules.maxFailureRatio) return undefined;
  return failed.reduce<Task | undefined>((a, b) => (a && a.updated_at > b.updated_at ? a : b), undefined);
}

function updateNextSlots(
  plan: ReconcilePlan,
  { service, rules }: RollingUpdate,
  slotProgress: readonly SlotUpdateProgress[],
): void {
  const { view, now } = plan;
  /**
   * Whether the service's tasks are members of a clustered data store, such as etcd (a "quorum group"). They are
   * updated one at a time.
   */
  const isQuorumMember = findQuorumGroup(service.spec) !== undefined;
  let freeTurns = isQuorumMember ? 1 : rules.parallelism;
  /** An extra wait between two batches, for updates that create the containers of the next batch ahead of its turn. */
  const preparedBatchDelay = getPreparedBatchDelay(service, view);
  /**
   * How long a new task must have run before its slot gives up its turn, since even a crashing task runs for a moment.
   */
  const minRunTime = computeTrialPeriod({ view, now: now - preparedBatchDelay }, service);
  // If Traefik (an external reverse proxy) routes to the tasks, old tasks keep serving beside the new ones. Without a
  // limit, a large service would need twice the resources.
  const limitsOverlap = rules.isStartFirst && isTraefikRoutingToTasks(service.spec.labels);
  let overlapLeft = limitsOverlap ? Math.max(rules.parallelism, Math.ceil(slotProgress.length / 2)) : Infinity;
  const isStopping = (task: Task): boolean =>
    !isDesiredToRun(task) && task.status.state === 'running' && !isDraining(task) && !isOnLostNode(task, view);
  // If the user lets the update ignore the quorum, a member that cannot start takes no turn. The update would otherwise
  // wait for it forever.
  const isSkippedMember = ({ tasks }: TaskSlot): boolean =>
    updateIgnoresQuorum(service) &&
    tasks.filter(isDesiredToRun).every((task) => isUnschedulable(task) || isOnLostNode(task, view));
  const pending: TaskSlot[] = [];
  for (const { slot, pending: isPending, underWay, settledAt, first, isNew } of slotProgress) {
    const isUnready = !isPending && isAwaitingReadiness(plan, slot);
    if (isNew && !isUnready) continue;
    // A slot may be waiting for the node that has its data, since its next task would find an empty volume on another
    // node. Such a slot has no running task. So it takes a turn, which keeps the update from stopping another slot's
    // task too.
    const dataWaitEnd = computeDataWaitDeadline(slot.tasks, service, plan);
    const delay = first && hasFailedEarly(first, rules) ? rules.delay : Math.max(rules.delay, minRunTime);
    const until =
      dataWaitEnd ?? (settledAt === undefined ? now : computeWaitEnd(settledAt, delay + preparedBatchDelay, now));
    if (until > now) plan.scheduleWakeup(until);
    if ((underWay || isUnready || until > now) && !isSkippedMember(slot)) freeTurns--;
    if (slot.tasks.some(isStopping)) overlapLeft--;
    if (isPending && dataWaitEnd === undefined) pending.push(slot);
  }
  let next: Task | undefined;
  const ranks = new Map(pending.map((slot) => [slot, rankSlot(slot, service, view)]));
  pending.sort((a, b) => (ranks.get(a) ?? 0) - (ranks.get(b) ?? 0));
  plan.visitUntilFull(pending, (slot) => {
    const member = isQuorumMember ? slot.tasks.find((task) => servesAsMember(task, view)) : undefined;
    // A broken member of a quorum group is updated without waiting for a turn, since it may only recover once the other
    // broken members are updated too.
    const hasTurn = (freeTurns-- > 0 && overlapLeft-- > 0) || (isQuorumMember && !member);
    if (hasTurn) updateSlot(plan, service, slot);
    else next ??= member;
    return hasTurn || member !== undefined;
  });
  if (plan.isFull) return;
  if (next) reportMemberWait(plan, next);
  if (plan.changes.length === 0) prepareNextBatch(plan, service, pending);
}

function updateSlot(plan: ReconcilePlan, service: Service, slot: TaskSlot): void {
  const { view } = plan;
  // Only an outdated task may keep running. If the slot has a task of the current spec, that task has failed, which is
  // why the slot gets another one.
  const keepsRunning = (task: Task): boolean =>
    isTaskOutdated(task, service, view) &&
    (isRunningAsDesired(task, view) || isAboutToRun(task) || updatesStartFirst(task, service, view));
  const leaving = slot.tasks.filter((task) => isDesiredToRun(task) && !keepsRunning(task));
  if (!leaving.every((task) => stopVoluntarily(plan, task))) return;
  const prepared = findPreparedTask(slot, service, view);
  if (prepared && hasStartedAhead(prepared)) activateStartedTask(plan, service, prepared);
  else fillSlot(plan, service, slot, prepared && isDesiredToRun(prepared) ? prepared : undefined);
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
  slotProgress: readonly SlotUpdateProgress[],
): void {
  const { service } = update;
  const firstTasks = slotProgress.flatMap(({ first }) => first ?? []);
  if (!isMonitoringOver(plan, update, slotProgress)) return syncMonitoringStatus(plan, service, firstTasks);
  const failed = slotProgress.filter((progress) => progress.failed);
  const failureNote = failed.length === 0 ? '' : `, but ${failed.length} of ${firstTasks.length} tasks failed`;
  const { update_status: status } = service;
  const isRollback = status?.state === 'rollback_started';
  // If the update was rolled back for more HTTP errors (`answered_worse`) or for a port that did not open in time
  // (`port_overdue`), no task has failed. A waiting command would then have no cause to show, so the new message
  // repeats the cause.
  const reason = getUpdateReason(status);
  const hasNoFailedTask = reason === 'answered_worse' || reason === 'port_overdue' || reason === 'gate_failed';
  const cause = status && hasNoFailedTask ? `; ${status.message}` : '';
  setUpdateStatus(plan, service, {
    state: isRollback ? 'rollback_completed' : 'completed',
    completed_at: formatRfc3339(plan.now),
    message: `${isRollback ? 'rollback' : 'update'} completed${failureNote}${cause}`,
    reason_code: reason === 'gate_failed' && isRollback ? reason : 'completed',
  });
}

function isMonitoringOver(
  plan: ReconcilePlan,
  { service, rules, since }: RollingUpdate,
  slotProgress: readonly SlotUpdateProgress[],
): boolean {
  const { view, now } = plan;
  const firstTasks = slotProgress.flatMap(({ first }) => first ?? []);
  if (firstTasks.some((task) => findSettleTime(task) === undefined)) return false;
  if (slotProgress.some(({ slot, first }) => first && isAwaitingReadiness(plan, slot))) return false;
  // An unhealthy (`withdrawn`) task counts as failed only when it has terminated, which may take its whole grace
  // period. So wait for it. Also wait for an `unconfirmed` task, which has passed an early health check by its node,
  // but which the engine has not called healthy yet.
  if (firstTasks.some((task) => (task.status.withdrawn || task.status.unconfirmed) && isRunningAsDesired(task, view)))
    return false;
  const times = [parseTime(since), ...slotProgress.flatMap((progress) => progress.settledAt ?? [])];
  /**
   * The tasks that counted as running before the engine's own health check had passed. They are monitored longer by
   * that difference, their "head start".
   */
  const startedBeforeHealthCheck = isRollingBack(service)
    ? []
    : firstTasks.filter((task) => task.running_since !== '' && getHeadStart(task) > 0);
  const until = Math.max(
    ...startedBeforeHealthCheck.map((task) =>
      computeWaitEnd(parseTime(task.running_since), getHeadStart(task) + rules.monitor, now),
    ),
    ...times.map((at) => computeWaitEnd(at, rules.monitor, now)),
  );
  if (until > now) plan.scheduleWakeup(until);
  return until <= now;
}

/**
 * Sets the reason `watching` when all new tasks have passed their early (quick) health checks, and only the monitoring
 * period remains. A deploy need not wait for that period.
 */
function syncMonitoringStatus(plan: ReconcilePlan, service: Service, firstTasks: readonly Task[]): void {
  if (isRollingBack(service) || holdsResourcesForRollback(service)) return;
  const hasPassedChecks = (task: Task): boolean =>
    task.status.passed_quick_checks && isRunningAndReady(task) && !task.status.withdrawn;
  const isOnlyMonitoring =
    firstTasks.length > 0 && firstTasks.every(hasPassedChecks) && !hasCustomMonitor(service.spec.update_config);
  if (isOnlyMonitoring !== isUpdateOnlyMonitoring(service))
    setUpdateStatus(plan, service, isOnlyMonitoring ? ONLY_MONITORING : IN_PROGRESS);
}

/**
 * Whether the previous spec holds a secret, config, network, port or route that a command after the deploy may want to
 * remove or to use, or depends on a service that the deploy may have removed.
 */
function holdsResourcesForRollback({ spec, previous_spec: previous }: Service): boolean {
  const listHeldResources = (candidate: ServiceSpec): (string | number)[] => [
    ...(['secret', 'config', 'network'] as const).flatMap((kind) => listReferencedIds(candidate, kind)),
    ...(candidate.endpoint_spec?.ports ?? []).map(({ published_port }) => published_port),
    ...candidate.routes.map(({ host, path }) => `${host}${path}`),
    ...candidate.depends_on.map(({ service }) => service),
  ];
  const currentResources = listHeldResources(spec);
  return listHeldResources(previous ?? spec).some((resource) => !currentResources.includes(resource));
}

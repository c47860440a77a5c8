/**
 * Reconciles a service's rolling update: decides which slots (replica positions) get a task of the current spec next,
 * and when the update is complete, paused or rolled back. At most `parallelism` slots are updated at once; each holds
 * one "turn" until its new task has run or failed, and the update's delay has passed.
 *
 * All input is stored, so a new leader continues where the last one stopped. If a command changes the spec during an
 * update, it clears `update_status` (manager/control), and a new update begins. A change that creates no new version,
 * such as scaling, does not affect the update.
 */
import { parseTime, rfc3339, type Millis } from '../../../lib/clock.js';
import { allowGainedRoutes } from '../../../model/access/confined-by.js';
import { servesAsMember } from '../../../model/disruption/availability.js';
import { findQuorumGroup } from '../../../model/disruption/members.js';
import { updateReason, type UpdateMessage } from '../../../model/reasons.js';
import { hasOwnMonitor } from '../../../model/service/monitor.js';
import { isFoundByTasks } from '../../../model/service/traefik.js';
import {
  ignoresQuorum,
  isOnlyWatched,
  isRollingBack,
  isUpdatePaused,
  isUpdating,
} from '../../../model/service/update-state.js';
import { isPortOverdue, runsReady, runsUnready } from '../../../model/task/readiness.js';
import { isWanted } from '../../../model/task/state.js';
import type { Service, ServiceSpec, Task, UpdateStatus } from '../../../proto/types.js';
import { mayRollBackTo } from '../../rules/directories/older-data.js';
import { awaitsTrial, previousStanding } from '../../rules/specs/good-version.js';
import { withLastLogin, withRevision } from '../../rules/specs/service-history.js';
import { headStartOf, lifeOf } from '../../rules/tasks/head-start.js';
import type { Moment, Plan, Slot } from '../../rules/tasks/plan.js';
import { statusToRetry, statusWithLeftImage, trialOf } from '../../rules/tasks/record.js';
import { migrates } from '../../rules/tasks/slot-version.js';
import { endedByItself, isDirty, isDone, isLost, isRefused, serves } from '../../rules/tasks/task.js';
import { rulesOf, type UpdateRules } from '../../rules/tasks/update-rules.js';
import { waitsUntil } from '../../rules/tasks/wait.js';
import { dataAwaitedUntil } from '../../rules/volumes/data-node.js';
import { updatesStartFirst } from '../../rules/volumes/task-order.js';
import { portConflict } from '../../store/ports.js';
import { referencedIds } from '../../store/references.js';
import type { StoreView } from '../../store/types.js';
import { findPreparedTask, getBatchMargin, prepareNextBatch } from './prepare-ahead.js';
import { isLeaving, isMoving } from './relocate.js';
import { fillSlot } from './slot.js';
import { awaitsReadiness, overdueOf } from './unready.js';
import { noteMemberWait, stopVoluntarily } from './voluntary-stop.js';

const IN_PROGRESS: UpdateMessage = { message: 'update in progress', reason_code: 'in_progress' };
const WATCHING: UpdateMessage = {
  message: 'all tasks are updated, and are watched for late failures',
  reason_code: 'watching',
};

/** A service's update: the current one, the last one, or one that would begin now. */
interface Update {
  service: Service;
  rules: UpdateRules;
  /**
   * Tasks created since this time belong to the update, even after it is complete. So a slot in which the update has
   * failed is not tried again.
   */
  since: string;
}

const updateOf = (service: Service, now: Millis): Update => ({
  service,
  rules: rulesOf(service),
  since: service.update_status?.started_at || rfc3339(now),
});

/** The state of a slot in the update. */
interface Progress {
  slot: Slot;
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
export function dateUpdate(plan: Plan, service: Service): boolean {
  const status = service.update_status;
  if (!status || !isUpdating(service)) return false;
  if (!status.undated && parseTime(status.started_at) <= plan.now) return false;
  setStatus(plan, service, { started_at: rfc3339(plan.now), undated: false });
  return true;
}

/**
 * Drops the spec to which a failure would roll back, if another service got its published port before the update began.
 * While both services claim the port, neither can be changed, and this one cannot be rolled back. Returns whether it
 * changed the service.
 */
export function forgetPreviousSpec(plan: Plan, service: Service): boolean {
  const { spec, previous_spec: previous, update_status: status } = service;
  if (!previous || status?.state !== 'updating' || spec.update_config?.failure_action !== 'rollback') return false;
  if (!portConflict({ ...service, spec: previous }, (key) => plan.view.services.byPort(key))) return false;
  plan.updateService({ ...service, previous_spec: null });
  return true;
}

/** Takes the next step of the update. Call it only when the slots themselves need no changes. */
export function updateService(plan: Plan, service: Service, slots: readonly Slot[]): void {
  if (isUpdatePaused(service)) return;
  const isActive = isUpdating(service);
  if (!isActive && !slots.some((slot) => outdatedOf(slot, service, plan.view))) return beginTrial(plan, service, slots);
  const update = updateOf(service, plan.now);
  const all = slots.map((slot) => progressOf(plan, update, slot));
  const isPending = all.some(({ pending }) => pending);
  if ((service.update_status?.state ?? 'none') === 'none') {
    if (!isPending) return;
    setStatus(plan, service, { state: 'updating', started_at: update.since, ...IN_PROGRESS });
  }
  const culprit = isActive ? culpritOf(update, all) : undefined;
  if (culprit) pauseOrRollBack(plan, service, failureOf(culprit));
  else if (isPending) startSlots(plan, update, all);
  else if (isActive) completeWhenQuiet(plan, update, all);
}

/**
 * Monitors the first tasks of a version that was deployed while the service had no tasks, just as an update monitors
 * its new tasks. A rollback then keeps the number of replicas.
 */
function beginTrial(plan: Plan, service: Service, slots: readonly Slot[]): void {
  const { spec, previous_spec: previous } = service;
  if (!previous || !slots.some(({ tasks }) => tasks.some(isWanted)) || !awaitsTrial(plan, service)) return;
  const [started_at = ''] = slots.flatMap(({ tasks }) => tasks.filter(isWanted).map((task) => task.created_at)).sort();
  const watched = { ...service, previous_spec: { ...previous, mode: spec.mode }, update_status: null };
  setStatus(plan, watched, { state: 'updating', started_at, ...IN_PROGRESS });
}

/** Returns the task that failed last, if more tasks have failed than the update allows. */
function culpritOf({ rules }: Update, all: readonly Progress[]): Task | undefined {
  if (rules.failureAction === 'continue') return undefined;
  // Each slot counts as at most one failure. If the ratio tolerates a failure, the restart policy handles the task's
  // restarts.
  const touched = all.filter((progress) => progress.touched);
  const failed = touched.flatMap((progress) => progress.failed ?? []);
  if (failed.length / touched.length <= rules.maxFailureRatio) return undefined;
  return failed.reduce<Task | undefined>((a, b) => (a && a.updated_at > b.updated_at ? a : b), undefined);
}

function startSlots(plan: Plan, { service, rules }: Update, all: readonly Progress[]): void {
  const { view, now } = plan;
  const isClustered = findQuorumGroup(service.spec, view.cluster()) !== undefined;
  let free = isClustered ? 1 : rules.parallelism;
  const margin = getBatchMargin(service, view);
  const trial = trialOf({ view, now: now - margin }, service);
  // Behind Traefik, old tasks keep serving beside the new ones. Without a limit, a large service would need twice the
  // resources.
  const isBounded = rules.isStartFirst && isFoundByTasks(service.spec.labels);
  let room = isBounded ? Math.max(rules.parallelism, Math.ceil(all.length / 2)) : Infinity;
  const isStopping = (task: Task): boolean => !isWanted(task) && task.status.state === 'running' && !isLost(task, view);
  // An update that ignores the quorum would otherwise wait for the turn of a member that cannot start.
  const isGivenUp = ({ tasks }: Slot): boolean =>
    ignoresQuorum(service) && tasks.filter(isWanted).every((task) => isRefused(task) || isLost(task, view));
  const pending: Slot[] = [];
  for (const { slot, pending: isPending, underWay, settledAt, first, isNew } of all) {
    const isUnready = !isPending && awaitsReadiness(plan, slot);
    if (isNew && !isUnready) continue;
    // The slot may wait for the node with its data, since on another node its next task would find an empty volume.
    // Meanwhile it has no running task, so it holds a turn, and no other slot loses its task too.
    const awaited = dataAwaitedUntil(slot.tasks, service, plan);
    const pause = first && hasFailed(first, rules) ? rules.delay : Math.max(rules.delay, trial);
    const until = awaited ?? (settledAt === undefined ? now : waitsUntil(settledAt, pause + margin, now));
    if (until > now) plan.wake(until);
    if ((underWay || isUnready || until > now) && !isGivenUp(slot)) free--;
    if (slot.tasks.some(isStopping)) room--;
    if (isPending && awaited === undefined) pending.push(slot);
  }
  let next: Task | undefined;
  for (const slot of pending.sort((a, b) => rank(a, service, view) - rank(b, service, view))) {
    const member = isClustered ? slot.tasks.find((task) => servesAsMember(task, view)) : undefined;
    // A broken member of a quorum group needs no turn: it may become ready only when the others have the fix too.
    const hasTurn = (free-- > 0 && room-- > 0) || (isClustered && !member);
    if (plan.full) return;
    if (hasTurn) startSlot(plan, service, slot);
    else if (!member) break;
    else next ??= member;
  }
  if (next) noteMemberWait(plan, next);
  if (plan.changes.length === 0) prepareNextBatch(plan, service, pending);
}

function startSlot(plan: Plan, service: Service, slot: Slot): void {
  const { view } = plan;
  // A task of the current spec does not keep running: it has failed, which is why the slot gets another one.
  const stays = (task: Task): boolean =>
    isDirty(task, service, view) && (serves(task, view) || updatesStartFirst(task, service, view));
  const leaving = slot.tasks.filter((task) => isWanted(task) && !stays(task));
  if (!leaving.every((task) => stopVoluntarily(plan, task))) return;
  const prepared = findPreparedTask(slot, service, view);
  fillSlot(plan, service, slot, prepared && isWanted(prepared) ? prepared : undefined);
}

/**
 * Returns the slot's position in the update order: lower is earlier. First come slots whose task is not running or not
 * ready, since their update interrupts nothing. Then come tasks that must leave their node anyway. Tasks that fit on no
 * node come last: their successors may not fit either, and would delay the others.
 */
function rank({ tasks }: Slot, service: Service, view: StoreView): number {
  const wanted = tasks.filter(isWanted);
  if (wanted.some((task) => runsReady(task) && isLeaving(task, service, view))) return 1;
  if (wanted.some((task) => runsReady(task) && !isLost(task, view))) return 2;
  return wanted.some(isRefused) ? 3 : 0;
}

/** Completes the update once its last task has been monitored for the `monitor` period. */
function completeWhenQuiet(plan: Plan, update: Update, all: readonly Progress[]): void {
  const { service } = update;
  const tried = all.flatMap(({ first }) => first ?? []);
  if (!isQuiet(plan, update, all)) return noteWatching(plan, service, tried);
  const failed = all.filter((progress) => progress.failed);
  const but = failed.length === 0 ? '' : `, but ${failed.length} of ${tried.length} tasks failed`;
  const { update_status: status } = service;
  const isRollback = status?.state === 'rollback_started';
  // If no task has failed, a waiting command has no other cause to show, so the message keeps it.
  const reason = updateReason(status);
  const cause = status && (reason === 'answered_worse' || reason === 'port_overdue') ? `; ${status.message}` : '';
  setStatus(plan, service, {
    state: isRollback ? 'rollback_completed' : 'completed',
    completed_at: rfc3339(plan.now),
    message: `${isRollback ? 'rollback' : 'update'} completed${but}${cause}`,
    reason_code: 'completed',
  });
}

function isQuiet(plan: Plan, { service, rules, since }: Update, all: readonly Progress[]): boolean {
  const { view, now } = plan;
  const tried = all.flatMap(({ first }) => first ?? []);
  if (tried.some((task) => settledAt(task) === undefined)) return false;
  if (all.some(({ slot, first }) => first && awaitsReadiness(plan, slot))) return false;
  // An unhealthy task counts as failed only when it has terminated, which may take its whole grace period.
  if (tried.some((task) => (task.status.withdrawn || task.status.unconfirmed) && serves(task, view))) return false;
  const times = [parseTime(since), ...all.flatMap((progress) => progress.settledAt ?? [])];
  const early = isRollingBack(service)
    ? []
    : tried.filter((task) => task.running_since !== '' && headStartOf(task) > 0);
  const until = Math.max(
    ...early.map((task) => waitsUntil(parseTime(task.running_since), headStartOf(task) + rules.monitor, now)),
    ...times.map((at) => waitsUntil(at, rules.monitor, now)),
  );
  if (until > now) plan.wake(until);
  return until <= now;
}

/**
 * Sets the reason `watching` when all new tasks have passed their quick checks, and only the monitoring period remains.
 * A deploy need not wait for that period.
 */
function noteWatching(plan: Plan, service: Service, tried: readonly Task[]): void {
  if (isRollingBack(service) || keepsForRollback(service)) return;
  const isWell = (task: Task): boolean => task.status.passed_quick_checks && runsReady(task) && !task.status.withdrawn;
  const hasEvidence = tried.length > 0 && tried.every(isWell) && !hasOwnMonitor(service.spec.update_config);
  if (hasEvidence !== isOnlyWatched(service)) setStatus(plan, service, hasEvidence ? WATCHING : IN_PROGRESS);
}

/**
 * Whether the previous spec holds a secret, config, network, port or route that a command after the deploy may want to
 * remove or to use.
 */
function keepsForRollback({ spec, previous_spec: previous }: Service): boolean {
  const claimsOf = (one: ServiceSpec): (string | number)[] => [
    ...(['secret', 'config', 'network'] as const).flatMap((kind) => referencedIds(one, kind)),
    ...(one.endpoint_spec?.ports ?? []).map(({ published_port }) => published_port),
    ...one.routes.map(({ host, path }) => `${host}${path}`),
  ];
  const present = claimsOf(spec);
  return claimsOf(previous ?? spec).some((claim) => !present.includes(claim));
}

/** Why an update cannot continue. `because` completes a sentence that begins like "update paused". */
export interface Failure {
  /** The task that caused the failure. Undefined if no single task did. */
  culprit?: Task;
  because: string;
  reason_code: 'task_failed' | 'port_overdue' | 'answered_worse';
}

export function failureOf(culprit: Task): Failure {
  const { id, status } = culprit;
  if (isPortOverdue(culprit))
    return { culprit, reason_code: 'port_overdue', because: `since task ${id} is not ready: ${status.err}` };
  const because = runsUnready(culprit)
    ? `since task ${id} is ${status.err}`
    : `due to failure or early termination of task ${id}`;
  return { culprit, reason_code: 'task_failed', because };
}

export function pauseOrRollBack(plan: Plan, service: Service, { culprit, because, reason_code }: Failure): void {
  const { previous_spec: previous } = service;
  const mayRollBack = rulesOf(service).failureAction === 'rollback' && !migrates(service, plan.view);
  if (service.update_status?.state === 'rollback_started') {
    // A rollback is never rolled back. The messages are swarmkit's, which says "rollback" only if the failure action is
    // `rollback`.
    const message = `${mayRollBack ? 'rollback' : 'update'} paused ${because}`;
    setStatus(plan, service, { state: 'rollback_paused', message, reason_code });
  } else if (mayRollBack && previousStanding(plan, service) === 'failed') {
    const message = `update paused ${because}; the version before has failed too`;
    setStatus(plan, service, { state: 'paused', message, reason_code: 'previous_failed_too' });
  } else if (mayRollBack && previous && !mayRollBackTo(plan.view, service, previous)) {
    const message = `update paused ${because}; the version before would get older data`;
    setStatus(plan, service, { state: 'paused', message, reason_code });
  } else if (mayRollBack && previous) {
    const isUntried = culprit?.status.state === 'rejected' && !culprit.status.final;
    const auto_update_status = isUntried
      ? statusToRetry(service, culprit.status.err, plan.now)
      : statusWithLeftImage(service, previous);
    const restored: Service = {
      ...service,
      spec: withLastLogin(plan.view, service, previous),
      previous_spec: null,
      versions_before_scaling: [],
      auto_update_status,
      update_status: null,
    };
    const next = withStatus(restored, {
      state: 'rollback_started',
      started_at: rfc3339(plan.now),
      message: `update rolled back ${because}`,
      reason_code,
    });
    // The rollback is attributed to the user of the failed update, so it has the same restrictions (confinement).
    const by = service.confinement && { confinement: allowGainedRoutes(service.confinement, service.spec, next.spec) };
    plan.changes.push(...withRevision(plan, service, next, { ...by, cause: 'rolled_back', hasFailed: !isUntried }));
  } else setStatus(plan, service, { state: 'paused', message: `update paused ${because}`, reason_code });
}

/** A message can only be changed together with its reason code. */
type StatusChange = Partial<Omit<UpdateStatus, keyof UpdateMessage>> & (UpdateMessage | { message?: never });

export function setStatus(plan: Plan, service: Service, change: StatusChange): void {
  plan.updateService(withStatus(service, change));
}

function withStatus(service: Service, change: StatusChange): Service {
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
function outdatedOf({ tasks }: Slot, service: Service, view: StoreView): Task | undefined {
  const wanted = tasks.filter(isWanted);
  const judged = wanted.length > 0 ? wanted : tasks.slice(-1);
  return judged.findLast((task) => isDirty(task, service, view));
}

function progressOf(moment: Moment, update: Update, slot: Slot): Progress {
  const { view } = moment;
  const { service, rules, since } = update;
  const { tasks } = slot;
  const outdated = outdatedOf(slot, service, view);
  // The update's tasks in a slot come after the task that they replace.
  const later = outdated ? tasks.slice(tasks.indexOf(outdated) + 1) : tasks;
  const fresh = later.filter((task) => isOfUpdate(task, service, since, view));
  // A task that was abandoned before it ran, because its node was lost, does not count. Its successor does.
  const first = fresh.find((task) => settledAt(task) !== undefined) ?? fresh.find(isWanted);
  const settled = first && settledAt(first);
  const present = tasks.filter((task) => isWanted(task) && !isDirty(task, service, view));
  const isDue = (outdated !== undefined && present.length === 0) || isFailing(moment, update, slot);
  // A task that was evicted before it ran does not count as an attempt.
  const isTried = fresh.some((task) => isWanted(task) || endedByItself(task));
  const pending = isDue && !isTried;
  const before = fresh[0] && tasks[tasks.indexOf(fresh[0]) - 1];
  const wasInOrder =
    before && !isDirty(before, service, view) && before.running_since !== '' && !hasFailed(before, rules);
  const isNew = !pending && tasks.length > 0 && tasks[0] === fresh[0];
  const touched = pending || (first !== undefined && !wasInOrder);
  // A task that waits for its restart delay, or for resources on a node, may wait for long, and has not taken a turn.
  const coming = present.some((task) => settledAt(task) === undefined && task.start_after === '' && !isRefused(task));
  const underWay = !pending && (isMoving(slot) || (first ? settled === undefined : coming));
  const failed = first && (hasFailed(first, rules) ? first : overdueOf(moment, slot));
  return { slot, pending, touched, isNew, first, settledAt: settled, underWay, failed };
}

/**
 * Whether tasks of the current spec have failed in the slot, and none has done better since. An update that resumes
 * after a pause begins with these slots, and stops no other task until they run.
 */
function isFailing(moment: Moment, { service, rules }: Update, slot: Slot): boolean {
  const { view, now } = moment;
  const { tasks } = slot;
  const state = service.update_status?.state ?? 'none';
  if (state !== 'none' && state !== 'updating') return false;
  if (overdueOf(moment, slot)) return true;
  const at = tasks.findLastIndex((task) => endedByItself(task) && !isDirty(task, service, view));
  const last = tasks[at];
  if (!last || !hasFailed(last, rules)) return false;
  const later = tasks.slice(at + 1);
  if (later.some((task) => task.running_since !== '' && parseTime(task.running_since) + rules.monitor < now))
    return false;
  return last.status.state !== 'complete' || isWanted(last) || later.some(isWanted);
}

/**
 * Returns how many slots have a task that is starting or not ready. Slots that are moving, are new, or wait for
 * resources on a node do not count.
 */
export function turnsTaken(plan: Plan, service: Service, slots: readonly Slot[]): number {
  const update = updateOf(service, plan.now);
  return slots.filter((slot) => {
    const { first, underWay } = progressOf(plan, update, slot);
    const isStarting = underWay && !hasNeverRun(slot) && !(first && isRefused(first));
    return !isMoving(slot) && (isStarting || awaitsReadiness(plan, slot));
  }).length;
}

/** Whether no task of the slot has run yet, as after scaling up. Starting such a slot interrupts nothing. */
const hasNeverRun = ({ tasks }: Slot): boolean => tasks.every((task) => task.running_since === '' && !task.ran_well);

/**
 * Whether the task was created by this update, or by a restart during it. Its spec distinguishes it from tasks of other
 * versions, and its creation time from an earlier attempt with the same spec.
 */
export function isOfUpdate(task: Task, service: Service, since: string, view: StoreView): boolean {
  return task.created_at >= since && !isDirty(task, service, view);
}

/** Returns when the task began to run, or failed before it ran. Returns undefined if neither has happened yet. */
export function settledAt(task: Task): Millis | undefined {
  if (task.running_since !== '') return parseTime(task.running_since);
  return endedByItself(task) || isPortOverdue(task) ? parseTime(task.updated_at) : undefined;
}

/** Whether the task exited on its own before it ran or within the monitoring period, without completing its work. */
function hasFailed(task: Task, { failsWithin }: UpdateRules): boolean {
  if (!endedByItself(task) || isDone(task)) return false;
  return lifeOf(task) <= failsWithin;
}

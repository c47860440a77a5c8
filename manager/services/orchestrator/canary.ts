/**
 * Reconciles an update with canaries until the version is promoted. Then update.ts continues. The phases are
 * `starting`, `holding` (all canaries serve, and wait for their promotion), `switched` (only canaries get traffic; only
 * if every slot has one) and `promoted`.
 *
 * The canaries of a slot are reconciled like a separate slot that runs the new version, while the slot's other tasks
 * keep the stable version (slot-version.ts). So each side is restarted and moved by the usual rules, and neither is
 * ever stopped for the other. The phase is stored, so a new leader continues it.
 *
 * `plan` collects the writes of one transaction, until it `isFull`. `plan.waits` is set while new tasks must wait for
 * `depends_on`.
 */
import { nanosToMillis, parseTime, formatRfc3339, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { formatDuration } from '../../../lib/units.js';
import { formatPromoteOrAbort } from '../../../model/convergence/canaries.js';
import { isSameTaskTemplate } from '../../../model/revision/version.js';
import { getCanaryPhase, isTaskUp } from '../../../model/service/canary.js';
import { shouldHaveNoTasks } from '../../../model/service/stopped.js';
import { isUpdateDeferred } from '../../../model/service/update-state.js';
import { isRunningButNotReady } from '../../../model/task/readiness.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import type { Canary, CanaryStatus, Service, Task, TaskSpec } from '../../../proto/types.js';
import type { ReconcilePlan, TaskSlot } from '../../rules/tasks/plan.js';
import { findStableVersion } from '../../rules/tasks/slot-version.js';
import { exitedOnItsOwn, isTaskOutdated, isOnLostNode, createTask } from '../../rules/tasks/task.js';
import { getUpdateRules } from '../../rules/tasks/update-rules.js';
import { computeWaitEnd } from '../../rules/tasks/wait.js';
import type { StoreView } from '../../store/types.js';
import { abortFailedCanaries, allowsPromotion, analyzeCanaries, type CanaryAnalysis } from './canary-analysis.js';
import { computeExtraStartTime } from './extra-start-time.js';
import { markForRemoval } from './reconcile-replicated.js';
import { relocateService } from './relocate.js';
import { stopTask, fillSlot, getSlotState, reconcileSlot } from './slot.js';
import { isAwaitingReadiness, findOverdueTask } from './unready.js';
import { countTurnsTaken } from './update-progress.js';
import { toUpdateFailure, pauseOrRollBack, setUpdateStatus, type UpdateFailure } from './update-status.js';
import { stopVoluntarily } from './voluntary-stop.js';

/** An update with canaries that is in progress. */
interface CanaryUpdate {
  service: Service;
  config: Canary;
  status: CanaryStatus;
  /** The slots of the service, without their canaries. */
  stable: readonly TaskSlot[];
  /** The canaries of those slots that should have one. */
  canaries: readonly TaskSlot[];
}

/**
 * Records the start of an update with canaries. This must happen before any slot gets the new version. Returns whether
 * it changed the service.
 */
export function beginCanaries(plan: ReconcilePlan, service: Service): boolean {
  const { spec, update_status: status } = service;
  const state = status?.state ?? 'none';
  if (!spec.canary || status?.canary || (state !== 'none' && state !== 'updating')) return false;
  if (!hasChangeForCanaries(service, plan.view)) return false;
  const started_at = (!isUpdateDeferred(service) && status?.started_at) || formatRfc3339(plan.now);
  const canary: CanaryStatus = { phase: 'starting', since: formatRfc3339(plan.now) };
  setUpdateStatus(
    plan,
    { ...service, update_status: null },
    { state: 'updating', started_at, canary, ...toProgressMessage(STARTING_MESSAGE) },
  );
  return true;
}

/**
 * Whether the update changes what the tasks run, and there is a stable version to keep. A forced restart or a new
 * placement gives canaries nothing to test.
 */
function hasChangeForCanaries(service: Service, view: StoreView): boolean {
  const isOld = (task: Task): boolean =>
    isDesiredToRun(task) && isTaskOutdated(task, service, view) && differsFromSpec(task.spec, service);
  const tasks = [...view.tasks.byService(service.id)];
  return tasks.some((task) => !task.canary && isOld(task)) && differsFromStable(service, view);
}

const differsFromSpec = (other: TaskSpec, { spec }: Service): boolean =>
  !isSameTaskTemplate({ ...other, placement: null }, { ...spec.task_template, placement: null });

function differsFromStable(service: Service, view: StoreView): boolean {
  const stable = findStableVersion(service, view);
  return stable !== undefined && differsFromSpec(stable.spec.task_template, service);
}

/** Whether a version that should have canaries was deployed while the service was stopped. */
export function hasMissedCanaries(service: Service, view: StoreView): boolean {
  if (!service.spec.canary || service.update_status || shouldHaveNoTasks(service)) return false;
  const last = [...view.tasks.byService(service.id)].findLast((task) => !task.canary);
  return last !== undefined && differsFromSpec(last.spec, service) && differsFromStable(service, view);
}

/**
 * Takes a stopped service from `holding` back to `starting`, so that its timer restarts when the service is started. In
 * the phase `switched`, promotes the canaries, since no old tasks are left to return to. Returns whether it changed the
 * service.
 */
export function suspendCanaries(plan: ReconcilePlan, service: Service): boolean {
  const phase = getCanaryPhase(service);
  if (phase !== 'holding' && phase !== 'switched') return false;
  plan.updateService(withCanaryPhase(service, phase === 'holding' ? 'starting' : 'promoted', plan.now));
  return true;
}

/**
 * Turns promoted canaries into ordinary tasks, and stops canaries that are obsolete after an abort, a failure or a
 * newer version. Returns whether it changed any task.
 */
export function promoteOrStopCanaryTasks(plan: ReconcilePlan, service: Service): boolean {
  const phase = getCanaryPhase(service);
  for (const task of plan.view.tasks.byService(service.id)) {
    if (!task.canary || !isDesiredToRun(task) || plan.isFull) continue;
    if (phase === undefined || isTaskOutdated(task, service, plan.view)) stopTask(plan, task);
    else if (phase === 'promoted') plan.promoteCanary(task);
  }
  return plan.changes.length > 0;
}

/**
 * Takes the next step of the canary phase. Call it only when the stable slots need no changes. `analyzeCanaries`
 * compares how well the canaries and the old tasks answer HTTP requests; its result is 'too_few' without enough
 * requests. `plan.watchesOwnTasks` asks for another reconciliation whenever one of the service's tasks changes.
 */
export function reconcileCanaries(plan: ReconcilePlan, service: Service, stable: readonly TaskSlot[]): void {
  const { canary: config } = service.spec;
  const status = service.update_status?.canary;
  // If a user removes the canary setting, the update continues as an ordinary one.
  if (!config || !status) return plan.updateService(withCanaryPhase(service, 'promoted', plan.now));
  plan.watchesOwnTasks = true;
  const canaryUpdate: CanaryUpdate = {
    service,
    config,
    status,
    stable,
    canaries: selectCanarySlots(plan, service, config, stable),
  };
  if (plan.changes.length > 0) return;
  const failure = findCanaryFailure(plan, canaryUpdate);
  if (failure) return pauseOrRollBack(plan, service, failure);
  const analysis = analyzeCanaries(plan, service);
  if (analysis?.kind === 'worse')
    return abortFailedCanaries(plan, service, listDesiredTasks(canaryUpdate.canaries), analysis.figures);
  // The failures are within the allowed ratio, but the timer for the promotion restarts.
  if (status.phase === 'holding' && hasUnhealthyCanary(canaryUpdate.canaries))
    return plan.updateService(withCanaryPhase(service, 'starting', plan.now));
  if (status.phase === 'switched' && hasElapsed(plan, status, getUpdateRules(service).monitor))
    return stopOldVersionTasks(plan, canaryUpdate);
  for (const slot of canaryUpdate.canaries) if (!plan.isFull) reconcileCanarySlot(plan, service, slot);
  if (plan.changes.length > 0) return;
  /**
   * Counts the slots with a task that is starting or not ready. They count against the parallelism of updates and of
   * moves to other nodes.
   */
  const countBusySlots = (): number =>
    countTurnsTaken(plan, findStableVersion(service, plan.view) ?? service, stable) +
    countTurnsTaken(plan, service, canaryUpdate.canaries);
  relocateService(plan, service, [...stable, ...canaryUpdate.canaries], countBusySlots);
  if (plan.changes.length === 0 && status.phase !== 'switched') reconcileWaitForPromotion(plan, canaryUpdate, analysis);
}

/**
 * Returns the canaries by slot, with an empty slot where a canary is missing, and removes surplus canaries. Slots that
 * already have a canary are preferred, so that scaling replaces as few as possible. `tasks` is the configured number of
 * canaries, where 0 means one for each slot.
 */
function selectCanarySlots(
  plan: ReconcilePlan,
  service: Service,
  { tasks }: Canary,
  stable: readonly TaskSlot[],
): TaskSlot[] {
  const canaries = [...plan.view.tasks.byService(service.id)].filter((task) => task.canary);
  const bySlot = Map.groupBy(canaries, (task) => task.slot);
  const slots = stable
    .map(getSlotNumber)
    .map((slot) => ({ place: { slot, canary: true }, tasks: bySlot.get(slot) ?? [] }));
  const rank = ({ tasks }: TaskSlot): number =>
    tasks.some((task) => belongsToCanaryUpdate(task, service, plan.view)) ? 0 : 1;
  const chosen = slots.sort((a, b) => rank(a) - rank(b)).slice(0, tasks || Infinity);
  const numbers = new Set(chosen.map(({ place }) => place.slot));
  const surplus = canaries.filter((task) => !numbers.has(task.slot) && belongsToCanaryUpdate(task, service, plan.view));
  markForRemoval(plan, surplus);
  return chosen;
}

/** False for canaries of earlier versions, or of an earlier attempt with this version. */
function belongsToCanaryUpdate(task: Task, service: Service, view: StoreView): boolean {
  if (task.desired_state === 'remove' || isTaskOutdated(task, service, view)) return false;
  return isDesiredToRun(task) || task.created_at >= (service.update_status?.started_at ?? '');
}

/** Only replicated services have canaries. */
const getSlotNumber = ({ place }: TaskSlot): number => ('slot' in place ? place.slot : 0);

const listDesiredTasks = (slots: readonly TaskSlot[]): Task[] =>
  slots.flatMap(({ tasks }) => tasks.filter(isDesiredToRun));

const hasUnhealthyCanary = (slots: readonly TaskSlot[]): boolean =>
  listDesiredTasks(slots).some((task) => exitedOnItsOwn(task) || isRunningButNotReady(task));

/** Creates or restarts the slot's canary. The `true` lets `reconcileSlot` replace tasks. */
function reconcileCanarySlot(plan: ReconcilePlan, service: Service, slot: TaskSlot): void {
  if (slot.tasks.some(isDesiredToRun)) return reconcileSlot(plan, service, slot, true);
  if (slot.tasks.length === 0) {
    const extra_start_time = computeExtraStartTime(plan, [], service);
    plan.createTask(createTask(plan, service, slot.place, { desired_state: 'running', extra_start_time }), plan.waits);
  } else if (!hasExhaustedRestarts(plan, service, slot)) fillSlot(plan, service, slot);
}

/** Whether the slot's canary has exited, and its restart policy allows no replacement. */
function hasExhaustedRestarts({ view, now }: ReconcilePlan, service: Service, { tasks }: TaskSlot): boolean {
  const updateTasks = tasks.filter((task) => belongsToCanaryUpdate(task, service, view));
  return getSlotState(updateTasks, service, now) === 'finished';
}

/**
 * Returns why the new version has failed, if it has. Unlike in a rolling update, a failure counts however late it
 * occurs.
 */
function findCanaryFailure(plan: ReconcilePlan, { service, canaries }: CanaryUpdate): UpdateFailure | undefined {
  const { failureAction, maxFailureRatio } = getUpdateRules(service);
  // If no canary is left, nothing could ever be promoted.
  const noCanaryIsLeft = canaries.every((slot) => hasExhaustedRestarts(plan, service, slot));
  if (failureAction === 'continue' && !noCanaryIsLeft) return undefined;
  const failures = canaries.flatMap((slot) => {
    const updateTasks = slot.tasks.filter((task) => belongsToCanaryUpdate(task, service, plan.view));
    const failed =
      updateTasks.findLast(exitedOnItsOwn) ??
      (isAwaitingReadiness(plan, slot) ? undefined : findOverdueTask(plan, slot));
    return (failed ? toUpdateFailure(failed) : findStartTimeout(plan, updateTasks)) ?? [];
  });
  return noCanaryIsLeft || failures.length > maxFailureRatio * canaries.length ? failures.at(-1) : undefined;
}

/**
 * Returns the failure of a canary that has not started in time, for example because no node has the resources for it.
 */
function findStartTimeout(plan: ReconcilePlan, tasks: readonly Task[]): UpdateFailure | undefined {
  const desired = tasks.filter(isDesiredToRun);
  const [task] = desired;
  if (!task || plan.waits || desired.some(({ running_since }) => running_since !== '')) return undefined;
  const timeout = limits.canary_start_ms;
  if (!hasElapsed(plan, { since: task.created_at }, timeout)) return undefined;
  const reason = task.status.err || `it is ${task.status.state}`;
  const because = `because canary ${task.id} has not started within ${formatDuration(timeout * 1e6)}: ${reason}`;
  return { failedTask: task, because, reason_code: 'task_failed' };
}

/** Whether `duration` has passed after `since`. If not, schedules a reconciliation for that time. */
function hasElapsed(plan: ReconcilePlan, { since }: { since: string }, duration: Millis): boolean {
  const until = computeWaitEnd(parseTime(since), duration, plan.now);
  if (until > plan.now) plan.scheduleWakeup(until);
  return until <= plan.now;
}

/** Enters the phase `holding` when all canaries serve, and promotes them when `promote_after` has passed. */
function reconcileWaitForPromotion(
  plan: ReconcilePlan,
  { service, config, status, canaries }: CanaryUpdate,
  analysis: CanaryAnalysis | undefined,
): void {
  const activeSlots = canaries.filter((slot) => !hasExhaustedRestarts(plan, service, slot));
  const isServing = (task: Task): boolean => isDesiredToRun(task) && isTaskUp(task) && !isOnLostNode(task, plan.view);
  const allServe = activeSlots.length > 0 && activeSlots.every(({ tasks }) => tasks.some(isServing));
  const promoteAfterMs = nanosToMillis(config.promote_after);
  const isDue = (): boolean =>
    hasElapsed(plan, status, promoteAfterMs) && allowsPromotion(analysis, parseTime(status.since) + promoteAfterMs);
  if (status.phase === 'starting') {
    if (allServe && !hasUnhealthyCanary(canaries)) plan.updateService(withCanaryPhase(service, 'holding', plan.now));
  } else if (activeSlots.length === 0) plan.updateService(withCanaryPhase(service, 'starting', plan.now));
  else if (promoteAfterMs > 0 && isDue() && allServe) promoteByTime(plan, service, analysis);
  else if (service.update_status?.message !== formatAwaitingPromotionMessage(service))
    setUpdateStatus(plan, service, toProgressMessage(formatAwaitingPromotionMessage(service)));
}

function promoteByTime(plan: ReconcilePlan, service: Service, analysis: CanaryAnalysis | undefined): void {
  const next = toPromoted(service, plan.now);
  if (analysis?.kind !== 'too_few') return plan.updateService(next);
  setUpdateStatus(plan, next, toProgressMessage(`${next.update_status?.message}; ${TOO_FEW_REQUESTS_MESSAGE}`));
}

/**
 * Stops the old tasks at the end of the phase `switched`. Each canary first becomes an ordinary task, so that an abort
 * at any moment finds a task in each slot.
 */
function stopOldVersionTasks(plan: ReconcilePlan, { service, stable, canaries }: CanaryUpdate): void {
  const successors = new Map(canaries.map((slot) => [getSlotNumber(slot), listDesiredTasks([slot])]));
  for (const slot of stable) {
    const next = successors.get(getSlotNumber(slot)) ?? [];
    if (plan.isFull) return;
    for (const task of next) plan.promoteCanary(task);
    const old = listDesiredTasks([slot]).filter((task) => isTaskOutdated(task, service, plan.view));
    if (next.some(isTaskUp)) for (const task of old) stopVoluntarily(plan, task);
  }
  plan.updateService(withCanaryPhase(service, 'promoted', plan.now));
}

/**
 * Returns the service after the promotion of its canaries. `canary.tasks` is 0 if every slot has a canary; such an
 * update first goes through the phase `switched`.
 */
export function toPromoted(service: Service, now: Millis): Service {
  const hasCanaryInEverySlot = service.spec.canary?.tasks === 0 && getCanaryPhase(service) === 'holding';
  return withCanaryPhase(service, hasCanaryInEverySlot ? 'switched' : 'promoted', now);
}

export function withCanaryPhase(service: Service, phase: CanaryStatus['phase'], now: Millis): Service {
  const messages = {
    starting: STARTING_MESSAGE,
    holding: formatAwaitingPromotionMessage(service),
    switched: SWITCHED_MESSAGE,
    promoted: IN_PROGRESS_MESSAGE,
  };
  const change = { ...toProgressMessage(messages[phase]), canary: { phase, since: formatRfc3339(now) } };
  return { ...service, update_status: service.update_status && { ...service.update_status, ...change } };
}

const STARTING_MESSAGE = 'update waits for its canaries to start';
const SWITCHED_MESSAGE = 'the new version gets all connections; the old tasks stay while it is watched';
const IN_PROGRESS_MESSAGE = 'update in progress';
const TOO_FEW_REQUESTS_MESSAGE =
  'the canaries had too few requests to judge their answers, so their health alone has decided';

function formatAwaitingPromotionMessage(service: Service): string {
  const { canary } = service.spec;
  if (canary?.promote_after)
    return `update holds until its canaries have stayed healthy for ${formatDuration(canary.promote_after)}`;
  return `update holds for its canaries: use ${formatPromoteOrAbort(service)}`;
}

const toProgressMessage = (message: string) => ({ message, reason_code: 'in_progress' }) as const;

/**
 * Reconciles an update with canaries (tasks of the new version that run beside the old tasks) until the version is
 * promoted. Then update.ts continues. The phases are `starting`, `holding` (all canaries serve, and wait for their
 * promotion), `switched` (only canaries get traffic; only if every slot has one) and `promoted`.
 *
 * The canaries of a slot (a replica's number) are reconciled like a separate slot that runs the new version, while the
 * slot's other tasks keep the stable version (slot-version.ts). So each side is restarted and moved by the usual rules,
 * and neither is ever stopped for the other. The phase is stored, so a new leader continues it.
 */
import { nanosToMillis, parseTime, rfc3339, type Millis } from '../../../lib/clock.js';
import { groupBy } from '../../../lib/group-by.js';
import { limits } from '../../../lib/limits.js';
import { formatDuration } from '../../../lib/units.js';
import { promoteOrAbort } from '../../../model/convergence/canaries.js';
import { isSameTask } from '../../../model/revision/version.js';
import { canaryPhase, isUp } from '../../../model/service/canary.js';
import { wantsNoTasks } from '../../../model/service/stopped.js';
import { isPutOff } from '../../../model/service/update-state.js';
import { runsUnready } from '../../../model/task/readiness.js';
import { isWanted } from '../../../model/task/state.js';
import type { Canary, CanaryStatus, Service, Task, TaskSpec } from '../../../proto/types.js';
import type { Plan, Slot } from '../../rules/tasks/plan.js';
import { stableVersion } from '../../rules/tasks/slot-version.js';
import { endedByItself, isDirty, isLost, newTask } from '../../rules/tasks/task.js';
import { rulesOf } from '../../rules/tasks/update-rules.js';
import { waitsUntil } from '../../rules/tasks/wait.js';
import type { StoreView } from '../../store/types.js';
import { abortForAnswers, allowsPromotion, judgeAnswers, type Judged } from './canary-answers.js';
import { extraStartTime } from './extra-start-time.js';
import { removeAll } from './reconcile-replicated.js';
import { relocateService } from './relocate.js';
import { dismiss, fillSlot, slotState, tendSlot } from './slot.js';
import { awaitsReadiness, overdueOf } from './unready.js';
import { failureOf, pauseOrRollBack, setStatus, turnsTaken, type Failure } from './update.js';
import { stopVoluntarily } from './voluntary-stop.js';

/** An update with canaries that is in progress. */
interface Trial {
  service: Service;
  config: Canary;
  status: CanaryStatus;
  /** The slots of the service, without their canaries. */
  stable: readonly Slot[];
  /** The canaries of those slots that should have one. */
  canaries: readonly Slot[];
}

/**
 * Records the start of an update with canaries. This must happen before any slot gets the new version. Returns whether
 * it changed the service.
 */
export function beginCanaries(plan: Plan, service: Service): boolean {
  const { spec, update_status: status } = service;
  const state = status?.state ?? 'none';
  if (!spec.canary || status?.canary || (state !== 'none' && state !== 'updating')) return false;
  if (!bringsNews(service, plan.view)) return false;
  const started_at = (!isPutOff(service) && status?.started_at) || rfc3339(plan.now);
  const canary: CanaryStatus = { phase: 'starting', since: rfc3339(plan.now) };
  setStatus(plan, { ...service, update_status: null }, { state: 'updating', started_at, canary, ...say(STARTING) });
  return true;
}

/**
 * Whether the update changes what the tasks run, and there is a stable version to keep. A forced restart or a new
 * placement gives canaries nothing to test.
 */
function bringsNews(service: Service, view: StoreView): boolean {
  const isOld = (task: Task): boolean => isWanted(task) && isDirty(task, service, view) && differs(task.spec, service);
  const tasks = [...view.tasks.byService(service.id)];
  return tasks.some((task) => !task.canary && isOld(task)) && differsFromStable(service, view);
}

const differs = (other: TaskSpec, { spec }: Service): boolean =>
  !isSameTask({ ...other, placement: null }, { ...spec.task_template, placement: null });

function differsFromStable(service: Service, view: StoreView): boolean {
  const stable = stableVersion(service, view);
  return stable !== undefined && differs(stable.spec.task_template, service);
}

/** Whether a version that should have canaries was deployed while the service was stopped. */
export function missedCanaries(service: Service, view: StoreView): boolean {
  if (!service.spec.canary || service.update_status || wantsNoTasks(service)) return false;
  const last = [...view.tasks.byService(service.id)].findLast((task) => !task.canary);
  return last !== undefined && differs(last.spec, service) && differsFromStable(service, view);
}

/**
 * Ends the hold of a stopped service, so that its timer restarts when the service is started. In the phase `switched`,
 * promotes the canaries, since no old tasks are left to return to. Returns whether it changed the service.
 */
export function suspendCanaries(plan: Plan, service: Service): boolean {
  const phase = canaryPhase(service);
  if (phase !== 'holding' && phase !== 'switched') return false;
  plan.updateService(inPhase(service, phase === 'holding' ? 'starting' : 'promoted', plan.now));
  return true;
}

/**
 * Turns promoted canaries into ordinary tasks, and stops canaries that are obsolete after an abort, a failure or a
 * newer version. Returns whether it changed any task.
 */
export function settleCanaries(plan: Plan, service: Service): boolean {
  const phase = canaryPhase(service);
  for (const task of plan.view.tasks.byService(service.id)) {
    if (!task.canary || !isWanted(task) || plan.full) continue;
    if (phase === undefined || isDirty(task, service, plan.view)) dismiss(plan, task);
    else if (phase === 'promoted') plan.adopt(task);
  }
  return plan.changes.length > 0;
}

/** Takes the next step of the canary phase. Call it only when the stable slots need no changes. */
export function tryCanaries(plan: Plan, service: Service, stable: readonly Slot[]): void {
  const { canary: config } = service.spec;
  const status = service.update_status?.canary;
  // If a user removes the canary setting, the update continues as an ordinary one.
  if (!config || !status) return plan.updateService(inPhase(service, 'promoted', plan.now));
  plan.isAttentive = true;
  const trial: Trial = { service, config, status, stable, canaries: canarySlots(plan, service, config, stable) };
  if (plan.changes.length > 0) return;
  const failure = judge(plan, trial);
  if (failure) return pauseOrRollBack(plan, service, failure);
  const answers = judgeAnswers(plan, service);
  if (answers?.kind === 'worse') return abortForAnswers(plan, service, wantedOf(trial.canaries), answers.figures);
  // The failures are within the allowed ratio, but the timer for the promotion restarts.
  if (status.phase === 'holding' && hasFaltered(trial.canaries))
    return plan.updateService(inPhase(service, 'starting', plan.now));
  if (status.phase === 'switched' && isOver(plan, status, rulesOf(service).monitor)) return retireStable(plan, trial);
  for (const slot of trial.canaries) if (!plan.full) tendCanary(plan, service, slot);
  if (plan.changes.length > 0) return;
  const busy = (): number =>
    turnsTaken(plan, stableVersion(service, plan.view) ?? service, stable) + turnsTaken(plan, service, trial.canaries);
  relocateService(plan, service, [...stable, ...trial.canaries], busy);
  if (plan.changes.length === 0 && status.phase !== 'switched') hold(plan, trial, answers);
}

/**
 * Returns the canaries by slot, with an empty slot where a canary is missing, and removes surplus canaries. Slots that
 * already have a canary are preferred, so that scaling replaces as few as possible.
 */
function canarySlots(plan: Plan, service: Service, { tasks }: Canary, stable: readonly Slot[]): Slot[] {
  const canaries = [...plan.view.tasks.byService(service.id)].filter((task) => task.canary);
  const bySlot = groupBy(canaries, (task) => task.slot);
  const slots = stable.map(numberOf).map((slot) => ({ place: { slot, canary: true }, tasks: bySlot.get(slot) ?? [] }));
  const rank = ({ tasks }: Slot): number => (tasks.some((task) => isOfTrial(task, service, plan.view)) ? 0 : 1);
  const chosen = slots.sort((a, b) => rank(a) - rank(b)).slice(0, tasks || Infinity);
  const numbers = new Set(chosen.map(({ place }) => place.slot));
  const surplus = canaries.filter((task) => !numbers.has(task.slot) && isOfTrial(task, service, plan.view));
  removeAll(plan, surplus);
  return chosen;
}

/** False for canaries of earlier versions, or of an earlier attempt with this version. */
function isOfTrial(task: Task, service: Service, view: StoreView): boolean {
  if (task.desired_state === 'remove' || isDirty(task, service, view)) return false;
  return isWanted(task) || task.created_at >= (service.update_status?.started_at ?? '');
}

/** Only replicated services have canaries. */
const numberOf = ({ place }: Slot): number => ('slot' in place ? place.slot : 0);

const wantedOf = (slots: readonly Slot[]): Task[] => slots.flatMap(({ tasks }) => tasks.filter(isWanted));

const hasFaltered = (slots: readonly Slot[]): boolean =>
  wantedOf(slots).some((task) => endedByItself(task) || runsUnready(task));

function tendCanary(plan: Plan, service: Service, slot: Slot): void {
  if (slot.tasks.some(isWanted)) return tendSlot(plan, service, slot, true);
  if (slot.tasks.length === 0) {
    const extra_start_time = extraStartTime(plan, [], service);
    plan.create(newTask(plan, service, slot.place, { desired_state: 'running', extra_start_time }), plan.waits);
  } else if (!isGivenUp(plan, service, slot)) fillSlot(plan, service, slot);
}

/** Whether the slot's canary has exited, and its restart policy allows no replacement. */
function isGivenUp({ view, now }: Plan, service: Service, { tasks }: Slot): boolean {
  const tried = tasks.filter((task) => isOfTrial(task, service, view));
  return slotState(tried, service, now) === 'finished';
}

/**
 * Returns why the new version has failed, if it has. Unlike in a rolling update, a failure counts however late it
 * occurs.
 */
function judge(plan: Plan, { service, canaries }: Trial): Failure | undefined {
  const { failureAction, maxFailureRatio } = rulesOf(service);
  // If no canary is left, nothing could ever be promoted.
  const isHopeless = canaries.every((slot) => isGivenUp(plan, service, slot));
  if (failureAction === 'continue' && !isHopeless) return undefined;
  const failures = canaries.flatMap((slot) => {
    const tried = slot.tasks.filter((task) => isOfTrial(task, service, plan.view));
    const failed = tried.findLast(endedByItself) ?? (awaitsReadiness(plan, slot) ? undefined : overdueOf(plan, slot));
    return (failed ? failureOf(failed) : lateOf(plan, tried)) ?? [];
  });
  return isHopeless || failures.length > maxFailureRatio * canaries.length ? failures.at(-1) : undefined;
}

/**
 * Returns the failure of a canary that has not started in time, for example because no node has the resources for it.
 */
function lateOf(plan: Plan, tasks: readonly Task[]): Failure | undefined {
  const wanted = tasks.filter(isWanted);
  const [task] = wanted;
  if (!task || plan.waits || wanted.some(({ running_since }) => running_since !== '')) return undefined;
  const patience = limits.canary_start_ms;
  if (!isOver(plan, { since: task.created_at }, patience)) return undefined;
  const why = task.status.err || `it is ${task.status.state}`;
  const because = `because canary ${task.id} has not started within ${formatDuration(patience * 1e6)}: ${why}`;
  return { culprit: task, because, reason_code: 'task_failed' };
}

/** Whether `duration` has passed after `since`. If not, schedules a reconciliation for that time. */
function isOver(plan: Plan, { since }: { since: string }, time: Millis): boolean {
  const until = waitsUntil(parseTime(since), time, plan.now);
  if (until > plan.now) plan.wake(until);
  return until <= plan.now;
}

/** Begins the hold when all canaries serve, and promotes them when `promote_after` has passed. */
function hold(plan: Plan, { service, config, status, canaries }: Trial, answers: Judged | undefined): void {
  const alive = canaries.filter((slot) => !isGivenUp(plan, service, slot));
  const isServing = (task: Task): boolean => isWanted(task) && isUp(task) && !isLost(task, plan.view);
  const allServe = alive.length > 0 && alive.every(({ tasks }) => tasks.some(isServing));
  const time = nanosToMillis(config.promote_after);
  const isDue = (): boolean => isOver(plan, status, time) && allowsPromotion(answers, parseTime(status.since) + time);
  if (status.phase === 'starting') {
    if (allServe && !hasFaltered(canaries)) plan.updateService(inPhase(service, 'holding', plan.now));
  } else if (alive.length === 0) plan.updateService(inPhase(service, 'starting', plan.now));
  else if (time > 0 && isDue() && allServe) promoteByTime(plan, service, answers);
  else if (service.update_status?.message !== holdMessage(service)) setStatus(plan, service, say(holdMessage(service)));
}

function promoteByTime(plan: Plan, service: Service, answers: Judged | undefined): void {
  const next = promoted(service, plan.now);
  if (answers?.kind !== 'too_few') return plan.updateService(next);
  setStatus(plan, next, say(`${next.update_status?.message}; ${TOO_FEW}`));
}

/**
 * Stops the old tasks at the end of the phase `switched`. Each canary first becomes an ordinary task, so that an abort
 * at any moment finds a task in each slot.
 */
function retireStable(plan: Plan, { service, stable, canaries }: Trial): void {
  const successors = new Map(canaries.map((slot) => [numberOf(slot), wantedOf([slot])]));
  for (const slot of stable) {
    const next = successors.get(numberOf(slot)) ?? [];
    if (plan.full) return;
    for (const task of next) plan.adopt(task);
    const old = wantedOf([slot]).filter((task) => isDirty(task, service, plan.view));
    if (next.some(isUp)) for (const task of old) stopVoluntarily(plan, task);
  }
  plan.updateService(inPhase(service, 'promoted', plan.now));
}

/** Returns the service after the promotion of its canaries. */
export function promoted(service: Service, now: Millis): Service {
  const switches = service.spec.canary?.tasks === 0 && canaryPhase(service) === 'holding';
  return inPhase(service, switches ? 'switched' : 'promoted', now);
}

export function inPhase(service: Service, phase: CanaryStatus['phase'], now: Millis): Service {
  const messages = { starting: STARTING, holding: holdMessage(service), switched: SWITCHED, promoted: IN_PROGRESS };
  const change = { ...say(messages[phase]), canary: { phase, since: rfc3339(now) } };
  return { ...service, update_status: service.update_status && { ...service.update_status, ...change } };
}

const STARTING = 'update waits for its canaries to start';
const SWITCHED = 'the new version gets all connections; the old tasks stay while it is watched';
const IN_PROGRESS = 'update in progress';
const TOO_FEW = 'the canaries had too few requests to judge their answers, so their health alone has decided';

function holdMessage(service: Service): string {
  const { canary } = service.spec;
  if (canary?.promote_after)
    return `update holds until its canaries have stayed healthy for ${formatDuration(canary.promote_after)}`;
  return `update holds for its canaries: use ${promoteOrAbort(service)}`;
}

const say = (message: string) => ({ message, reason_code: 'in_progress' }) as const;

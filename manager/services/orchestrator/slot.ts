/**
 * Reconciles the tasks of one slot: the position of one replica, or one node of a global service. Normally one task of
 * a slot is desired to run. Its successor first has the desired state `ready`, so that its node prepares it, and gets
 * `running` once the old task has stopped. With start-first, both run for a while.
 */
import { must } from '../../../lib/assert.js';
import { parseTime, rfc3339, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import type { TaskError } from '../../../model/reasons.js';
import { stopTimeOf } from '../../../model/route/drain.js';
import { isCompletion, isJob, isOfCurrentRun } from '../../../model/service/job-runs.js';
import { runsReady } from '../../../model/task/readiness.js';
import { compareStates, isAtLeast, isWanted } from '../../../model/task/state.js';
import type { Service, Task } from '../../../proto/types.js';
import { holdOf } from '../../rules/tasks/head-start.js';
import { STOPPED_FIRST, type Plan, type Slot } from '../../rules/tasks/plan.js';
import { peerTasksOf } from '../../rules/tasks/pods.js';
import { pastOf, trialOf } from '../../rules/tasks/record.js';
import { isFollowedLate, limitsAttempts, restartAt, shouldRestart } from '../../rules/tasks/restart.js';
import { versionFor } from '../../rules/tasks/slot-version.js';
import {
  awaitsNodeUntil,
  endedByItself,
  hasEnded,
  isAlive,
  fitsNoMore,
  hasOpenNode,
  isDirty,
  isDone,
  isLost,
  isMisplaced,
  isRefused,
  isStranded,
  newTask,
  serves,
} from '../../rules/tasks/task.js';
import { rulesOf } from '../../rules/tasks/update-rules.js';
import { startsAt, waitsUntil } from '../../rules/tasks/wait.js';
import { dataAwaitedUntil, dataNodeOf } from '../../rules/volumes/data-node.js';
import { awaitsRecord, findSharedCopy, whyOffVolume, whyWithVolume } from '../../rules/volumes/slot-volumes.js';
import { startsBesideOld, updatesStartFirst } from '../../rules/volumes/task-order.js';
import { extraStartTime } from './extra-start-time.js';
import { makeWay } from './make-way.js';
import { moveBack } from './move-back.js';
import { isExcused, outageOf } from './outage.js';
import { whyOffPod } from './pods.js';
import { quickChecksOf } from './quick-checks.js';
import { continueMove } from './relocate.js';
import { findTasksToReschedule, isStuckStarting, NODE_UNHEALTHY } from './unhealthy-nodes.js';
import { stopVoluntarily } from './voluntary-stop.js';

/** In swarmkit's wording. */
const NODE_UNFIT: TaskError = { err: 'assigned node no longer meets constraints', reason_code: 'node_unfit' };
const STOP_SLACK_MS = limits.stop_wait_ms; // as in swarmkit, a successor starts after a minute anyway

/**
 * Returns the state of a slot, given all its tasks:
 * - `occupied`: one of its tasks is desired to run.
 * - `finished`: it needs no task, because of the restart policy or because its part of a job is done.
 * - `empty`: it needs a task.
 */
export function slotState(slot: readonly Task[], service: Service, now: Millis): 'occupied' | 'finished' | 'empty' {
  const tasks = isJob(service) ? slot.filter((task) => isOfCurrentRun(task, service)) : slot;
  if (isJob(service) && tasks.some((task) => isCompletion(task, service))) return 'finished';
  if (tasks.some(isWanted)) return 'occupied';
  const newest = tasks.findLast((task) => task.desired_state !== 'remove');
  if (!newest || !endedByItself(newest)) return 'empty';
  // A rollback restarts every slot, even if its task of the earlier spec had finished (as in swarmkit).
  const isDoneSince = isDone(newest) && newest.spec_version.index === service.spec_version.index;
  if (service.update_status?.state === 'rollback_started' && !isDoneSince) return 'empty';
  // Use all tasks of the slot: if a job's task was carried over into this run, its earlier attempts are in the previous
  // run.
  return shouldRestart(newest, slot, now) ? 'empty' : 'finished';
}

/** Stops the remaining tasks of a finished slot. */
export function closeSlot(plan: Plan, slot: Slot): void {
  for (const task of slot.tasks) if (isWanted(task)) dismiss(plan, task);
}

/**
 * Sets the task's desired state to `shutdown`, or to `complete` if it has completed its part of a job. `cause` is shown
 * by `service ps`.
 */
export function dismiss(plan: Plan, task: Task, why?: TaskError): void {
  const isCompleted = task.job_iteration !== null && task.status.state === 'complete';
  plan.desire(task, isCompleted ? 'complete' : 'shutdown', why);
}

/**
 * Creates a task. Its desired state is `ready` while an old task of the slot must stop first. Otherwise it is `running`.
 * A `prepared` task of that version takes the place of the new one.
 */
export function fillSlot(plan: Plan, service: Service, slot: Slot, prepared?: Task): void {
  fillWith(plan, versionFor(slot.tasks, service, plan.view), slot, { prepared });
}

interface FillOptions {
  /** The task also stays `ready` until then. */
  startAfter?: Millis | undefined;
  prepared?: Task | undefined;
}

/** `service` is in the version that the slot should run. */
function fillWith(plan: Plan, service: Service, { place, tasks }: Slot, { startAfter, prepared }: FillOptions): void {
  const { view } = plan;
  const alive = tasks.filter((task) => isAlive(task, view) && !isStuckStarting(task, service, view));
  // The new task takes the place of the serving task, which keeps running until the new one is prepared. A later task
  // may already be stopping.
  const old = alive.findLast((task) => serves(task, view)) ?? alive.at(-1);
  const isRestart = (tasks.length > 0 || plan.isResuming) && !old;
  const isPresent = service.spec_version.index === view.services.get(service.id)?.spec_version.index;
  const waits =
    (isPresent ? plan.waits : undefined) ?? (isRestart ? plan.outage(() => outageOf(service, view)) : undefined);
  const follows = old && !startsBesideOld(tasks, service, view) ? old.id : '';
  const settings = {
    desired_state: startAfter !== undefined || old ? 'ready' : 'running',
    start_after: startAfter === undefined ? '' : rfc3339(startAfter),
    ...pastOf(plan, tasks, service),
    quick_checks: tasks.at(-1)?.canary ? 'never' : quickChecksOf(plan, service, follows !== ''),
    extra_start_time: extraStartTime(plan, tasks, service),
    data_node_id: dataNodeOf(tasks, service, view),
    follows,
  } as const;
  if (prepared) plan.activate(prepared, settings);
  else plan.create(newTask(plan, service, place, settings), waits);
}

/**
 * Reconciles an occupied slot: replaces tasks that have terminated or are on a wrong node, reduces several tasks to
 * one, and starts a successor when it may start. `mayReplace` says whether the slot may get new tasks now.
 */
export function tendSlot(plan: Plan, asked: Service, slot: Slot, mayReplace: boolean): void {
  const { view } = plan;
  const service = versionFor(slot.tasks, asked, view);
  if (mayReplace && moveBack(plan, service, slot)) return;
  const wanted = slot.tasks.filter(isWanted);
  const stranded = strandedOf(plan, service, wanted);
  const stuck = findTasksToReschedule(plan, service, wanted);
  const gone = wanted.filter(
    (task) =>
      hasEnded(task) ||
      stuck.includes(task) ||
      whyOffVolume(task, service, view) ||
      whyOffPod(plan, task) ||
      isMisplaced(task, service, view, stranded.has(task)) ||
      (task.status.state === 'new' && isDirty(task, service, view)),
  );
  if (gone.length > 0) return replace(plan, service, slot, gone, mayReplace);
  for (const [task, stay] of stranded) {
    if ('why' in stay) plan.strandWithVolume(task, stay.why);
    else plan.strand(task, stay.until);
  }
  // Wait for the node to return: only then can it be decided which task is kept, and whether an old task still writes
  // to the volume.
  if (stranded.size > 1 || [...stranded.values()].some((stay) => 'why' in stay)) return;
  if (continueMove(plan, service, wanted)) return;
  if (wanted.length > 1 && keepOne(plan, service, wanted)) return;
  for (const task of wanted) if (task.desired_state === 'ready') startWhenFree(plan, service, slot, task);
}

/**
 * Why a task is stranded, that is, stays on a node that is down: because its volume is there (`why`), or else until a
 * time (`until`, undefined for no limit).
 */
type Stay = { why: TaskError } | { until: Millis | undefined };

/**
 * Returns the slot's desired tasks that stay on nodes that are down. If any desired task is not on a lost node, none is
 * stranded, because that task does or will do the slot's work.
 */
function strandedOf(plan: Plan, service: Service, wanted: readonly Task[]): Map<Task, Stay> {
  const { view } = plan;
  const stranded = new Map<Task, Stay>();
  if (!wanted.every((task) => isLost(task, view))) return stranded;
  const hasPlace = (): boolean => plan.hasOpenNode(() => hasOpenNode(service, view));
  for (const task of wanted) {
    const stay = stayOf(plan, task, service, hasPlace) ?? stayOfPod(plan, task);
    if (stay) stranded.set(task, stay);
  }
  return stranded;
}

function stayOf({ view, now }: Plan, task: Task, service: Service, hasPlace: () => boolean): Stay | undefined {
  const why = whyWithVolume(task, service, view);
  if (why) return { why };
  const until = awaitsNodeUntil(task, service, view, now);
  if (until !== undefined || isStranded(task, service, view, hasPlace)) return { until };
  return awaitsRecord(task, service, view) ? { until: undefined } : undefined;
}

function stayOfPod(plan: Plan, task: Task): Stay | undefined {
  const { view } = plan;
  return peerTasksOf(task, view).flatMap((peer) => {
    const service = view.services.get(peer.service_id);
    return (service && stayOf(plan, peer, service, () => hasOpenNode(service, view))) ?? [];
  })[0];
}

/** Stops the `obsolete` tasks. Creates a successor if the slot needs one and the restart policy allows it. */
function replace(plan: Plan, service: Service, slot: Slot, gone: readonly Task[], mayReplace: boolean): void {
  const { view, now } = plan;
  const last = must(gone.at(-1), 'the last task of a slot');
  const hasFailed = endedByItself(last);
  const excused = hasFailed && limitsAttempts(last) && isExcused(last, service, view);
  const restarts = hasFailed && mayReplace && (excused || shouldRestart(last, slot.tasks, now));
  const restartsAt = hasEnded(last) ? restartAt(last, service, now) : now;
  if (restarts && restartsAt > now && isFollowedLate(last) && !isDirty(last, service, view))
    return plan.wake(restartsAt);
  const isSuccessor = (task: Task): boolean =>
    isWanted(task) &&
    !gone.includes(task) &&
    (!isDirty(task, service, view) || gone.some(({ replaces }) => replaces === task.id));
  const needsSuccessor = mayReplace && (!hasFailed || restarts) && !slot.tasks.some(isSuccessor);
  const awaited = needsSuccessor && gone.every(hasEnded) ? dataAwaitedUntil(slot.tasks, service, plan) : undefined;
  if (awaited !== undefined) return plan.wake(awaited);
  if (excused) plan.excuse(last);
  for (const task of gone) {
    const isUnfit = !hasEnded(task) && fitsNoMore(task, service, view);
    const nodeError = isUnfit ? NODE_UNFIT : isStuckStarting(task, service, view) ? NODE_UNHEALTHY : undefined;
    dismiss(plan, task, whyOffVolume(task, service, view) ?? whyOffPod(plan, task) ?? nodeError);
  }
  // With start-first, the old task waits for its successor to run. A successor that has already completed its work has
  // taken over too.
  if (hasFailed && isDone(last) && !last.canary && !isDirty(last, service, view)) {
    const isOld = (task: Task): boolean => isWanted(task) && !gone.includes(task) && isDirty(task, service, view);
    for (const task of slot.tasks.filter(isOld)) dismiss(plan, task);
  }
  if (needsSuccessor)
    fillWith(plan, service, slot, { startAfter: hasFailed || restartsAt > now ? restartsAt : undefined });
}

/**
 * Of several desired tasks, keeps one: a task of the service's current spec, unless that must wait for other services.
 * The old task that serves stops when its successor can take over. Returns false if the caller may start the successor.
 */
function keepOne(plan: Plan, service: Service, wanted: readonly Task[]): boolean {
  const { view } = plan;
  const mayStart = (task: Task): boolean => task.status.state !== 'new' || !plan.waits;
  const present = wanted.filter((task) => mayStart(task) && !isDirty(task, service, view));
  const successor = must(best(present.length > 0 ? present : wanted), 'a wanted task');
  const others = wanted.filter((task) => task !== successor);
  const old = present.length > 0 ? best(others.filter((task) => serves(task, view))) : undefined;
  const idle = others.filter((task) => task !== old); // they do not serve, so nothing is lost
  for (const task of idle) plan.desire(task, 'shutdown');
  if (!old) return idle.length > 0;
  if (successor.follows !== old.id && updatesStartFirst(old, service, view))
    return replaceStartFirst(plan, service, old, successor) || idle.length > 0;
  replaceStopFirst(plan, old, successor, rulesOf(service).isStartFirst ? STOPPED_FIRST : undefined);
  return true;
}

/**
 * Keeps the old task running until its successor has its node, image and container. If the successor cannot get them,
 * the service loses nothing.
 */
function replaceStopFirst(plan: Plan, old: Task, successor: Task, why?: TaskError): void {
  const at = startsAt(successor, plan.now);
  if (at > plan.now) plan.wake(at);
  else if (isAtLeast(successor.status.state, 'ready')) return void stopVoluntarily(plan, old, why);
  // The old task may hold the addresses that the successor waits for.
  if (isRefused(successor) && successor.status.state === 'new' && old.networks.length > 0) stopVoluntarily(plan, old);
}

/**
 * Keeps the old task running until its successor runs too, and has passed the trial period. Returns false if the caller
 * may start the successor.
 */
function replaceStartFirst(plan: Plan, service: Service, old: Task, successor: Task): boolean {
  if (hasStoodTrial(plan, service, successor)) {
    stopVoluntarily(plan, old);
    return true;
  }
  plan.isAttentive = true; // no update may be in progress, as after a change of ports
  if (!isRefused(successor)) return !isAtLeast(successor.status.state, 'assigned');
  makeWay(plan, service, old, successor);
  return true;
}

/**
 * Whether the task is running and ready, and its version has run long enough to show that it does not exit right after
 * its start. If only time is missing, schedules a reconciliation.
 */
function hasStoodTrial(plan: Plan, service: Service, task: Task): boolean {
  if (!runsReady(task) || task.status.withdrawn) return false;
  const { running_since: since } = task;
  const trial = plan.trial(() => trialOf(plan, service));
  const until = since === '' || trial === 0 ? plan.now : waitsUntil(parseTime(since), trial + holdOf(task), plan.now);
  if (until > plan.now) plan.wake(until);
  return until <= plan.now;
}

/** Returns the task that is closest to running; in a tie, the oldest. */
function best(tasks: readonly Task[]): Task | undefined {
  const rank = (task: Task): number =>
    compareStates(task.status.state, 'new') + compareStates(task.desired_state, 'new');
  return tasks.reduce<Task | undefined>((a, b) => (a && rank(a) >= rank(b) ? a : b), undefined);
}

/**
 * Sets the desired state of a prepared task to `running` once its restart delay has passed and the slot's other tasks
 * have stopped. The wait for those is limited, unless one of them writes to the same copy of a volume.
 */
function startWhenFree(plan: Plan, service: Service, slot: Slot, task: Task): void {
  const { view, now } = plan;
  const stopping = slot.tasks.filter(
    (other) => other !== task && !isWanted(other) && isAlive(other, view) && !isStuckStarting(other, service, view),
  );
  if (stopping.some((other) => findSharedCopy(other, service, view))) return;
  const at = Math.max(startsAt(task, now), ...stopping.map((other) => givenUpAt(other, now)));
  if (at > now) plan.wake(at);
  else plan.desire(task, 'running');
}

/** Returns until when a stopping task may delay its successors. */
export function givenUpAt(task: Task, now: Millis): Millis {
  return waitsUntil(parseTime(task.updated_at), stopTimeOf([task]) + STOP_SLACK_MS, now);
}

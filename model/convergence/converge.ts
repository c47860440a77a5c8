/**
 * Decides whether a service has reached its desired state. A service has converged when every desired task runs the
 * current specification, no other task of the service runs, and no update is in progress. The caller checks that the
 * verdict stays stable for a moment.
 */
import { groupBy } from '../../lib/group-by.js';
import { isOnlyWatched } from '../service/update-state.js';
import { compareStates, isTerminal, isWanted } from '../task/state.js';
import { isUpToDate, type Nodes } from '../task/up-to-date.js';
import type { Service, Task, TaskState } from '../../proto/types.js';
import { taskReason } from '../reasons.js';
import { isOnTrial } from '../service/canary.js';
import { isJob } from '../service/mode.js';
import { apparentState, runsReady } from '../task/readiness.js';
import { assessCanaries } from './canaries.js';
import { assessJob } from './job.js';
import { awaitedVolumes, isLost, loopOf, slotOf, waitsFor, type Observed, type Verdict } from './observed.js';
import { pauseOf } from './pause.js';
import { adviseOnPausedUpdate } from './paused.js';
import { assessStop } from './stop.js';

/**
 * Returns the progress of a service.
 * - `isRollback`: the user requested a rollback, so a completed rollback is a success.
 * - `endsEarly`: a task counts as healthy once it has passed its quick checks (the health checks that its node runs
 *   ahead of the normal interval).
 */
export function assess(seen: Observed, serviceId: string, rollback = false, endsEarly = false): Verdict {
  const none = { running: 0, wanted: 0, rollingBack: false, slots: [], message: '' };
  const service = seen.services.get(serviceId);
  if (!service) return { ...none, phase: seen.synced ? 'removed' : 'waiting' };
  if (service.stopped) return assessStop(seen, service);
  if (isJob(service.spec) || service.run_skipped) return assessJob(seen, service);
  const all = [...(seen.tasks.get(serviceId)?.values() ?? [])].filter((task) => !task.prepared_ahead);
  const reachable = all.filter((task) => isDone(task) || !isLost(seen, task));
  if (isOnTrial(service)) return assessCanaries(service, reachable, seen.synced);
  const awaited = awaitedVolumes(all);
  const bySlot = latestBySlot(service, reachable, seen.nodes);
  const slots = wantedSlots(service, reachable, bySlot);
  const running = slots.filter((slot) => bySlot.get(slot)?.running).length;
  const counted = new Set([...bySlot.values()].map(({ best }) => best.id));
  const surplus = reachable.some(
    (task) => task.status.state === 'running' && !(counted.has(task.id) && slots.includes(slotOf(task))),
  );
  const update = judgeUpdate(endsEarly && isOnlyWatched(service) ? { ...service, update_status: null } : service, all);
  const replicas = service.spec.mode.replicated?.replicas;
  const verdict: Verdict = {
    phase: 'waiting',
    running,
    wanted: replicas ?? slots.length,
    rollingBack: update.rollingBack,
    slots: slots.map((slot) => ({
      name: replicas === undefined ? slot : `${slot}/${replicas}`,
      state: stateOf(bySlot.get(slot)),
      err: awaited.get(slot) ?? bySlot.get(slot)?.err ?? '',
    })),
    message: update.message,
  };
  const mayEndEarly =
    endsEarly && [...bySlot.values()].every(({ best }) => best.quick_checks !== 'never') && running === slots.length;
  const pause =
    update.busy && !mayEndEarly
      ? pauseOf(
          service,
          slots.map((slot) => bySlot.get(slot)?.running),
        )
      : undefined;
  if (pause !== undefined) verdict.pause = pause;
  if (update.failed) verdict.phase = 'failed';
  if (replicas === undefined && slots.length === 0 && seen.synced) verdict.noNode = true;
  if (update.failed || update.busy || !seen.synced || verdict.noNode) return verdict;
  const missing = slots.map((slot) => bySlot.get(slot)).filter((slot) => !slot?.running);
  if (missing.length === 0) {
    const isUnsure = ({ best: { status }, running: runs }: Slot): boolean =>
      runs && status.unconfirmed && !(endsEarly && status.passed_quick_checks);
    if (!surplus && ![...bySlot.values()].some(isUnsure))
      verdict.phase = update.rolledBack && !rollback ? 'failed' : 'converged';
  } else if (
    !service.update_status &&
    missing.some((slot) => slot && isEarlierAttempt(service, slot.best, reachable, seen.nodes))
  ) {
    return verdict;
  } else if (missing.every((slot) => slot !== undefined && hasGivenUp(slot))) {
    const failure = missing.flatMap((slot) => (slot && failureOf(slot)) ?? [])[0];
    verdict.phase = failure === undefined ? 'ended' : 'failed';
    if (failure !== undefined) verdict.message = failure;
  } else if (missing.every((slot) => slot !== undefined && (slot.loop !== undefined || hasGivenUp(slot)))) {
    const loop = missing.find((slot) => slot?.loop !== undefined)?.loop;
    if (loop !== undefined) verdict.loop = loop;
  }
  return verdict;
}

/**
 * Returns the slots 1 to n of a replicated service. For a global service, returns the nodes whose task is desired or
 * finished: only the orchestrator knows which nodes are eligible, and it creates all their tasks at once.
 */
function wantedSlots(service: Service, tasks: readonly Task[], bySlot: ReadonlyMap<string, Slot>): string[] {
  const replicas = service.spec.mode.replicated?.replicas;
  if (replicas === undefined) {
    const done = [...bySlot.values()].map(({ best }) => best).filter(isDone);
    return [...new Set([...tasks.filter(isWanted), ...done].map(slotOf))].sort();
  }
  // After scaling down, the orchestrator may keep slots with gaps, so the used slots come first.
  const used = new Set(tasks.filter((task) => task.slot > 0 && isWanted(task)).map((task) => task.slot));
  for (let slot = 1; used.size < replicas; slot++) used.add(slot);
  const lowest = [...used].sort((a, b) => a - b).slice(0, replicas);
  return lowest.map(String);
}

/** Whether the task has completed and will not be replaced, regardless of the state of its node. */
const isDone = ({ status, spec }: Task): boolean =>
  status.state === 'complete' && !status.unheard && (spec.restart_policy?.condition ?? 'any') !== 'any';

interface Slot {
  /** The task that represents the slot. */
  best: Task;
  running: boolean;
  err: string;
  /** The message for the user, if the slot is in a crash loop. */
  loop: string | undefined;
}

const stateOf = (slot: Slot | undefined): TaskState => (slot ? apparentState(slot.best) : 'new');

const NO_ROOM_FOR_BOTH = 'the old task stops first: no node has room for both';
const isStoppedFirst = ({ status }: Task): boolean =>
  taskReason(status) === 'stopped_first' && !isTerminal(status.state);

/**
 * Returns for each slot its desired task with the current specification (or else the newest such task), and the error
 * of the last attempt.
 */
function latestBySlot(service: Service, tasks: readonly Task[], nodes: Nodes): Map<string, Slot> {
  const slots = new Map<string, Slot>();
  const current = tasks
    .filter((task) => !task.canary && isUpToDate(task, service, nodes))
    .sort((a, b) => compare(a.created_at, b.created_at));
  for (const task of current) {
    const before = slots.get(slotOf(task));
    const best = !before || isWanted(task) || !isWanted(before.best) ? task : before.best;
    const running = isWanted(best) && runsReady(best);
    const err = task.status.err || (before?.err ?? '') || waitsFor(best);
    slots.set(slotOf(task), { best, running, err: running ? '' : err, loop: undefined });
  }
  const crowded = new Set(tasks.filter(isStoppedFirst).map(slotOf));
  const present = groupBy(
    current.filter((task) => task.spec_version.index === service.spec_version.index),
    slotOf,
  );
  for (const [name, slot] of slots) {
    if (!slot.running && crowded.has(name)) slot.err = NO_ROOM_FOR_BOTH;
    slot.loop = loopOf(present.get(name) ?? [], slot.best, slot.err || slot.best.status.state);
  }
  return slots;
}

/**
 * Whether a task of another version has used the slot after `task`. That means that the service has returned to the
 * version of `task`, and its update is about to begin.
 */
const isEarlierAttempt = (service: Service, task: Task, all: readonly Task[], nodes: Nodes): boolean =>
  all.some(
    (other) =>
      slotOf(other) === slotOf(task) && other.created_at > task.created_at && !isUpToDate(other, service, nodes),
  );

/** Whether a slot will stay empty, because its task has exited and the restart policy does not restart it. */
function hasGivenUp({ best }: Slot): boolean {
  const { state } = best.status;
  if (state !== 'complete' && state !== 'failed' && state !== 'rejected') return false;
  const policy = best.spec.restart_policy;
  if (best.status.final || policy?.condition === 'none') return true;
  if (policy?.condition === 'on_failure' && state === 'complete') return true;
  // If attempts were left, the slot would have a desired task.
  return (policy?.max_attempts ?? 0) > 0 && !isWanted(best);
}

/** Describes why a slot stays empty. Returns undefined if its task completed as intended. */
function failureOf({ best: { status, spec }, err }: Slot): string | undefined {
  if (status.state !== 'complete') return `a task failed and will not restart: ${err || status.state}`;
  if ((spec.restart_policy?.condition ?? 'any') !== 'any') return undefined;
  return 'a task ended after every start (exit code 0), and has no attempts left. If it is meant to end, give it the restart condition on-failure';
}

const compare = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);

interface UpdateJudgement {
  busy: boolean;
  failed: boolean;
  rollingBack: boolean;
  rolledBack: boolean;
  message: string;
}

function judgeUpdate(service: Service, tasks: readonly Task[]): UpdateJudgement {
  const steps = (): string => adviseOnPausedUpdate(service, tasks) ?? '';
  const { update_status: status } = service;
  const idle = { busy: false, failed: false, rollingBack: false, rolledBack: false, message: status?.message ?? '' };
  switch (status?.state) {
    case undefined:
    case 'none':
    case 'completed':
      return idle;
    case 'updating':
      return { ...idle, busy: true };
    case 'paused':
      return { ...idle, failed: true, message: `service update paused: ${idle.message}. ${steps()}` };
    case 'rollback_started':
      return { ...idle, busy: true, rollingBack: true };
    case 'rollback_paused':
      return {
        ...idle,
        failed: true,
        message: `service rollback paused: ${idle.message}. ${steps()}`,
      };
    case 'rollback_completed':
      return { ...idle, rolledBack: true, rollingBack: true, message: `service rolled back: ${idle.message}` };
  }
}

/** Returns the distinct errors of the slots that are not running. */
export function slotErrors(verdict: Verdict): string[] {
  return [
    ...new Set(
      verdict.slots
        .filter(({ state, err }) => err !== '' && compareStates(state, 'running') !== 0)
        .map(({ err }) => err),
    ),
  ];
}

/**
 * Decides whether a service has reached its desired state. A service has converged when every desired task runs the
 * current specification, no other task of the service runs unless it is draining, and no update is in progress. The
 * caller checks that the verdict stays stable for a short time.
 */
import { isRevertedAtGate, isUpdateOnlyMonitoring } from '../service/update-state.js';
import { compareStates, isTerminal, isDesiredToRun } from '../task/state.js';
import { isUpToDate, type NodeGetter } from '../task/up-to-date.js';
import type { Service, Task, TaskState } from '../../proto/types.js';
import { getTaskReason } from '../reasons.js';
import { isDraining } from '../route/drain.js';
import { isInCanaryTrial } from '../service/canary.js';
import { isJob } from '../service/mode.js';
import { isInFirstStart } from '../task/first-start.js';
import { getApparentState, isRunningAndReady } from '../task/readiness.js';
import { assessCanaries } from './canaries.js';
import { assessJob } from './job.js';
import {
  collectVolumeWaits,
  isOnDownNode,
  describeCrashLoop,
  getSlotKey,
  describeDependencyWait,
  type ObservedState,
  type ConvergenceVerdict,
} from './observed.js';
import { describeUpdateDelay } from './update-delay.js';
import { adviseOnPausedUpdate } from './paused.js';
import { assessStop } from './stop.js';

/**
 * Returns the progress of a service. Stopped services, jobs, migrations that a rollback has skipped (`run_skipped`) and
 * canaries have their own rules. The phase `ended` means that the missing tasks have exited successfully and will not
 * restart. `observed.synced` is false until the watch has delivered its initial snapshot.
 * - `isRollback`: the user requested a rollback, so a completed rollback is a success.
 * - `endsEarly`: a task counts as healthy once it has passed its quick checks.
 */
export function evaluateConvergence(
  observed: ObservedState,
  serviceId: string,
  isRollback = false,
  endsEarly = false,
): ConvergenceVerdict {
  const empty = { running: 0, wanted: 0, rollingBack: false, slots: [], message: '' };
  const service = observed.services.get(serviceId);
  if (!service) return { ...empty, phase: observed.synced ? 'removed' : 'waiting' };
  if (service.stopped) return assessStop(observed, service);
  if (isJob(service.spec) || service.run_skipped) {
    if (isRollback || !isRevertedAtGate(service)) return assessJob(observed, service);
    return { ...empty, phase: 'failed', message: summarizeUpdate(service, []).message };
  }
  /** A task that is `prepared_ahead` belongs to a slot whose turn in the update has not come yet. */
  const tasks = [...(observed.tasks.get(serviceId)?.values() ?? [])].filter((task) => !task.prepared_ahead);
  const relevantTasks = tasks.filter((task) => isFinished(task) || !isOnDownNode(observed, task));
  if (isInCanaryTrial(service)) return assessCanaries(service, relevantTasks, observed.synced);
  /** For each slot whose task waits for a volume, the reason. */
  const volumeWaits = collectVolumeWaits(tasks);
  const bySlot = summarizeSlots(service, relevantTasks, observed.nodes);
  const slots = listDesiredSlots(service, relevantTasks, bySlot);
  const running = slots.filter((slot) => bySlot.get(slot)?.running).length;
  const countedIds = new Set([...bySlot.values()].map(({ best }) => best.id));
  const hasSurplusTasks = relevantTasks.some(
    (task) =>
      task.status.state === 'running' &&
      !isDraining(task) &&
      !(countedIds.has(task.id) && slots.includes(getSlotKey(task))),
  );
  const update = summarizeUpdate(
    endsEarly && isUpdateOnlyMonitoring(service) ? { ...service, update_status: null } : service,
    tasks,
  );
  const replicas = service.spec.mode.replicated?.replicas;
  const verdict: ConvergenceVerdict = {
    phase: 'waiting',
    running,
    wanted: replicas ?? slots.length,
    rollingBack: update.rollingBack,
    slots: slots.map((slot) => ({
      name: replicas === undefined ? slot : `${slot}/${replicas}`,
      state: getSlotTaskState(bySlot.get(slot)),
      err: volumeWaits.get(slot) ?? bySlot.get(slot)?.err ?? '',
    })),
    message: update.message,
  };
  const mayEndEarly =
    endsEarly && bySlot.values().every(({ best }) => best.quick_checks !== 'never') && running === slots.length;
  /** For progress output: a description of a delay that the update's own settings cause, if there is one. */
  const pause =
    update.busy && !mayEndEarly
      ? describeUpdateDelay(
          service,
          slots.map((slot) => bySlot.get(slot)?.running),
        )
      : undefined;
  if (pause !== undefined) verdict.pause = pause;
  const firstStart = relevantTasks.find(isInFirstStart);
  if (firstStart) verdict.firstStart = firstStart;
  if (update.failed) verdict.phase = 'failed';
  if (replicas === undefined && slots.length === 0 && observed.synced) verdict.noNode = true;
  if (update.failed || update.busy || !observed.synced || verdict.noNode) return verdict;
  const missing = slots.map((slot) => bySlot.get(slot)).filter((slot) => !slot?.running);
  if (missing.length === 0) {
    /** Whether the task has only passed quick checks, and its engine has not called it healthy yet. */
    const isUnconfirmed = ({ best: { status }, running: isRunning }: SlotState): boolean =>
      isRunning && status.unconfirmed && !(endsEarly && status.passed_quick_checks);
    if (!hasSurplusTasks && !bySlot.values().some(isUnconfirmed))
      verdict.phase = update.rolledBack && !isRollback ? 'failed' : 'converged';
  } else if (
    !service.update_status &&
    missing.some((slot) => slot && isEarlierAttempt(service, slot.best, relevantTasks, observed.nodes))
  ) {
    return verdict;
  } else if (missing.every((slot) => slot !== undefined && hasGivenUp(slot))) {
    const failure = missing.flatMap((slot) => (slot && describeSlotFailure(slot)) ?? [])[0];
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
function listDesiredSlots(service: Service, tasks: readonly Task[], bySlot: ReadonlyMap<string, SlotState>): string[] {
  const replicas = service.spec.mode.replicated?.replicas;
  if (replicas === undefined) {
    const done = [...bySlot.values()].map(({ best }) => best).filter(isFinished);
    return [...new Set([...tasks.filter(isDesiredToRun), ...done].map(getSlotKey))].sort();
  }
  // After scaling down, the orchestrator may keep slots with gaps, so the used slots come first.
  const used = new Set(tasks.filter((task) => task.slot > 0 && isDesiredToRun(task)).map((task) => task.slot));
  for (let slot = 1; used.size < replicas; slot++) used.add(slot);
  const lowest = [...used].sort((a, b) => a - b).slice(0, replicas);
  return lowest.map(String);
}

/**
 * Whether the task has completed and will not be replaced, regardless of the state of its node. A task that only ended
 * because its node or engine went down (`status.unheard`) does not count.
 */
const isFinished = ({ status, spec }: Task): boolean =>
  status.state === 'complete' && !status.unheard && (spec.restart_policy?.condition ?? 'any') !== 'any';

interface SlotState {
  /** The task that represents the slot. */
  best: Task;
  running: boolean;
  err: string;
  /** The message for the user if the slot is in a crash loop. */
  loop: string | undefined;
}

const getSlotTaskState = (slot: SlotState | undefined): TaskState => (slot ? getApparentState(slot.best) : 'new');

/** The status does not say why. A task that writes data may stop first although there is room. */
const explainStoppedFirst = ({ best }: SlotState): string =>
  best.spec.container_spec.mounts.some(({ read_only }) => !read_only)
    ? 'the old task stops first: both cannot run at once'
    : 'the old task stops first: no node has room for both';
/** Whether a start-first update has had to stop the task before starting its replacement. */
const isStoppedFirst = ({ status }: Task): boolean =>
  getTaskReason(status) === 'stopped_first' && !isTerminal(status.state);

/** An error is over once a later task has been stopped without one, and so is the wait of a task that was given up. */
function findLastError(task: Task, earlier: string): string {
  const { state, err } = task.status;
  if (state === 'pending' && !isDesiredToRun(task)) return earlier;
  return err || (state === 'shutdown' ? '' : earlier);
}

/**
 * Returns for each slot its desired task with the current specification (or else the newest such task), and the error
 * of the last attempt.
 */
function summarizeSlots(service: Service, tasks: readonly Task[], nodes: NodeGetter): Map<string, SlotState> {
  const slots = new Map<string, SlotState>();
  const current = tasks
    .filter((task) => !task.canary && isUpToDate(task, service, nodes))
    .sort((a, b) => compareStrings(a.created_at, b.created_at));
  for (const task of current) {
    const previous = slots.get(getSlotKey(task));
    const best = !previous || isDesiredToRun(task) || !isDesiredToRun(previous.best) ? task : previous.best;
    const running = isDesiredToRun(best) && isRunningAndReady(best);
    const err = findLastError(task, previous?.err ?? '') || describeDependencyWait(best);
    slots.set(getSlotKey(task), { best, running, err: running ? '' : err, loop: undefined });
  }
  const stoppedFirstSlots = new Set(tasks.filter(isStoppedFirst).map(getSlotKey));
  const currentBySlot = Map.groupBy(
    current.filter((task) => task.spec_version.index === service.spec_version.index),
    getSlotKey,
  );
  for (const [name, slot] of slots) {
    if (!slot.running && stoppedFirstSlots.has(name)) slot.err = explainStoppedFirst(slot);
    slot.loop = describeCrashLoop(currentBySlot.get(name) ?? [], slot.best, slot.err || slot.best.status.state);
  }
  return slots;
}

/**
 * Whether a task of another version has used the slot after `task`. That means that the service has returned to the
 * version of `task`, and its update is about to begin.
 */
const isEarlierAttempt = (service: Service, task: Task, tasks: readonly Task[], nodes: NodeGetter): boolean =>
  tasks.some(
    (other) =>
      getSlotKey(other) === getSlotKey(task) &&
      other.created_at > task.created_at &&
      !isUpToDate(other, service, nodes),
  );

/**
 * Whether a slot will stay empty, because its task has exited and the restart policy does not restart it, or because a
 * replacement would fail in the same way (the task's status is marked `final`).
 */
function hasGivenUp({ best }: SlotState): boolean {
  const { state } = best.status;
  if (state !== 'complete' && state !== 'failed' && state !== 'rejected') return false;
  const policy = best.spec.restart_policy;
  if (best.status.final || policy?.condition === 'none') return true;
  if (policy?.condition === 'on_failure' && state === 'complete') return true;
  // If attempts were left, the slot would have a desired task.
  return (policy?.max_attempts ?? 0) > 0 && !isDesiredToRun(best);
}

/** Describes why a slot stays empty. Returns undefined if its task completed as intended. */
function describeSlotFailure({ best: { status, spec }, err }: SlotState): string | undefined {
  if (status.state !== 'complete') return `a task failed and will not restart: ${err || status.state}`;
  if ((spec.restart_policy?.condition ?? 'any') !== 'any') return undefined;
  return 'a task ended after every start (exit code 0), and has no attempts left. If it is meant to end, give it the restart condition on-failure';
}

const compareStrings = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);

interface UpdateSummary {
  busy: boolean;
  failed: boolean;
  rollingBack: boolean;
  rolledBack: boolean;
  message: string;
}

function summarizeUpdate(service: Service, tasks: readonly Task[]): UpdateSummary {
  const getAdvice = (): string => adviseOnPausedUpdate(service, tasks) ?? '';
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
      return { ...idle, failed: true, message: `service update paused: ${idle.message}. ${getAdvice()}` };
    case 'rollback_started':
      return { ...idle, busy: true, rollingBack: true };
    case 'rollback_paused':
      return {
        ...idle,
        failed: true,
        message: `service rollback paused: ${idle.message}. ${getAdvice()}`,
      };
    case 'rollback_completed':
      return { ...idle, rolledBack: true, rollingBack: true, message: `service rolled back: ${idle.message}` };
  }
}

/** Returns the distinct errors of the slots that are not running. */
export function listSlotErrors(verdict: ConvergenceVerdict): string[] {
  return [
    ...new Set(
      verdict.slots
        .filter(({ state, err }) => err !== '' && compareStates(state, 'running') !== 0)
        .map(({ err }) => err),
    ),
  ];
}

/**
 * Moves started tasks of replicated services to other nodes without losing requests: the tasks of a drained node, and
 * tasks with a request to move (`Task.relocation`, as by rebalancing). Moves use the order and the `parallelism` of
 * the service's updates. So there are `parallelism` "turns", and each slot that is moving, starting or not ready takes
 * one. A moving task gets a successor (`Task.replaces`) while it keeps running. With start-first, it stops when the
 * successor runs. With stop-first, it stops when the successor is placed and prepared, so that the gap is short.
 *
 * If the successor does not fit or fails, the old task stays. A drain keeps trying, and stops the task only at the
 * node's `drain_deadline`. Any other move is cancelled. A failure after the old task has stopped is not handled here.
 * All input is in the cluster store, so a new leader continues the moves. If a node becomes active again, it keeps the
 * tasks that have not moved yet. A drained task whose volume is being moved runs until that move stops it, or until the
 * deadline.
 *
 * `plan` collects the writes of one transaction. With `plan.watchesOwnTasks` set, changes of the service's tasks
 * trigger another reconciliation. `stopVoluntarily` stops a task unless its quorum group cannot spare it. A task's port
 * is overdue if the port for its HTTP routes has not opened in time.
 */
import { parseTime, formatRfc3339, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { findQuorumGroup } from '../../../model/disruption/members.js';
import { describeTaskFailure } from '../../../model/health/tasks.js';
import { getDrainDeadline } from '../../../model/node/drain.js';
import { isUpdatePaused } from '../../../model/service/update-state.js';
import { isPortOverdue, isRunningAndReady, isRunningButNotReady } from '../../../model/task/readiness.js';
import { isAtLeast, isDesiredToRun } from '../../../model/task/state.js';
import type { Service, Task } from '../../../proto/types.js';
import { fitsOnNode } from '../../rules/placement/node-fit.js';
import { VolumePlacement } from '../../rules/placement/volume-placement.js';
import { STOPPED_FIRST, type ReconcilePlan, type TaskSlot } from '../../rules/tasks/plan.js';
import { countConsecutiveCrashes, computeRestartTime, shouldRestart } from '../../rules/tasks/restart.js';
import { resolveSlotVersion } from '../../rules/tasks/slot-version.js';
import {
  exitedOnItsOwn,
  isRunningReplica,
  isTaskOutdated,
  isUnschedulable,
  needsRollingMove,
  createTask,
  acceptsServiceTasks,
} from '../../rules/tasks/task.js';
import { readUpdateRules } from '../../rules/tasks/update-rules.js';
import { isOlderThanData } from '../../rules/tasks/image-verdict.js';
import { computeStartTime, computeWaitEnd } from '../../rules/tasks/wait.js';
import { findSlotDataNode } from '../../rules/volumes/data-node.js';
import { computeStandbyWaitEnd, movesWithVolume } from '../../rules/volumes/slot-volumes.js';
import { movesStartFirst } from '../../rules/volumes/task-order.js';
import type { StoreView } from '../../store/types.js';
import { computeExtraStartTime } from './extra-start-time.js';
import { findMoveOrigin } from './move-back.js';
import { findStartingDependencies, waitsForStartingDependencies } from './outage.js';
import { chooseQuickChecks } from './quick-checks.js';
import { computeReadinessDeadline } from './unready.js';
import { stopVoluntarily } from './voluntary-stop.js';

/**
 * Begins moves. Call it only when the slots themselves need no changes. `countBusy` returns how many turns are taken by
 * the update, by other starting tasks and by tasks that are not ready. It is called only if there is something to move.
 */
export function relocateService(
  plan: ReconcilePlan,
  service: Service,
  slots: readonly TaskSlot[],
  countBusy: () => number,
): void {
  const { view, now } = plan;
  if (!service.spec.mode.replicated) return;
  const candidates = slots.flatMap((slot) => findMoveCandidate(slot, service, view) ?? []);
  if (candidates.length === 0) return;
  plan.watchesOwnTasks = true;
  // In a quorum group, a stop waits for the other members anyway, and reports that wait to the user.
  const busySlots = findQuorumGroup(service.spec) ? 0 : countBusy();
  let freeTurns =
    readUpdateRules(service.spec, 'update_config').parallelism -
    busySlots -
    slots.filter((slot) => isMoving(slot) || isAwaitingTakeover(plan, service, slot)).length;
  // Skip the nodes from which a move has failed: their other tasks would fail in the same way.
  const failedNodes = new Set(candidates.flatMap(({ task }) => (task.move_failure === '' ? [] : task.node_id)));
  for (const { slot, task, cause } of candidates) {
    if (plan.isFull) return;
    const slotVersion = resolveSlotVersion(slot.tasks, service, view);
    const isOutdated = isTaskOutdated(task, slotVersion, view);
    if (cause.kind === 'drained') {
      const isReplacedAnyway = isOutdated && !isUpdatePaused(service); // the update replaces such tasks first
      if (cause.deadline <= now) plan.setDesiredState(task, 'shutdown');
      else if (cause.deadline !== Infinity) plan.scheduleWakeup(cause.deadline);
      const standbyWaitEnd = computeStandbyWaitEnd(task, view, now);
      if (standbyWaitEnd > now && standbyWaitEnd !== Infinity) plan.scheduleWakeup(standbyWaitEnd);
      const followsVolume = movesWithVolume(task, view) || standbyWaitEnd > now;
      if (cause.deadline <= now || isReplacedAnyway || failedNodes.has(task.node_id) || followsVolume) continue;
    } else if (isOutdated || (cause.to !== '' && !acceptsService(cause.to, slotVersion, view))) {
      plan.cancelRelocation(task);
      continue;
    }
    // If the slot already has several tasks, `continueMove` handles them.
    if (slot.tasks.filter(isDesiredToRun).length !== 1) continue;
    if (isOlderThanData(view, service, slotVersion.spec.task_template)) {
      if (cause.kind === 'asked') plan.cancelRelocation(task);
      else plan.giveUpMove(task, 'its image is older than the data, which an upgrade may have converted');
      continue;
    }
    // A task that is not ready serves no traffic, so its move needs no free turn.
    if (!isRunningAndReady(task) || freeTurns-- > 0) startMove(plan, slotVersion, slot, task, cause);
  }
}

/** Returns the slot's task that should move, if there is one. */
function findMoveCandidate(
  slot: TaskSlot,
  service: Service,
  view: StoreView,
): { slot: TaskSlot; task: Task; cause: MoveCause } | undefined {
  for (const task of slot.tasks) {
    const cause = isDesiredToRun(task) ? findMoveCause(task, service, view) : undefined;
    if (cause) return { slot, task, cause };
  }
  return undefined;
}

/**
 * Takes the next step of a move. `desired` are the slot's tasks that are desired to run, and none of them may have
 * terminated. Returns true if a move is in progress, in which case nothing else may change these tasks.
 */
export function continueMove(plan: ReconcilePlan, service: Service, desired: readonly Task[]): boolean {
  const successor = desired.findLast((task) => task.replaces !== '');
  if (!successor || desired.length > 2) return false;
  const old = desired.find((task) => task.id === successor.replaces);
  if (!old) {
    // The task to replace has terminated meanwhile. The successor must not keep waiting for one particular node that
    // has no room.
    if (!isUnschedulable(successor) || successor.node_id === '') return false;
    plan.setDesiredState(successor, 'remove');
    return true;
  }
  plan.watchesOwnTasks = true;
  const cause = findMoveCause(old, service, plan.view);
  const takeoverTime = computeTakeoverTime(plan, service, successor);
  if (cause?.kind === 'drained' && cause.deadline > plan.now && cause.deadline !== Infinity)
    plan.scheduleWakeup(cause.deadline);
  if (takeoverTime <= plan.now) stopVoluntarily(plan, old);
  else if (!cause || isTaskOutdated(successor, service, plan.view)) plan.setDesiredState(successor, 'shutdown');
  else if (cause.kind === 'drained' && cause.deadline <= plan.now) plan.setDesiredState(old, 'shutdown');
  else if (takeoverTime !== Infinity) plan.scheduleWakeup(takeoverTime);
  else if (isPortOverdue(successor)) {
    if (cause.kind === 'asked') plan.cancelRelocation(old);
    else plan.giveUpMove(old, describeTaskFailure(successor));
    plan.setDesiredState(successor, 'shutdown');
  } else if (!isUnschedulable(successor)) advanceSuccessor(plan, service, old, successor);
  else if (cause.kind === 'asked') {
    plan.cancelRelocation(old);
    plan.setDesiredState(successor, 'remove');
  } else if (lacksOnlyAddresses(successor, old, plan.view)) stopVoluntarily(plan, old, STOPPED_FIRST);
  return true;
}

/** Whether the successor fits on a node, and only waits for the old task's addresses in a network that is full. */
function lacksOnlyAddresses(successor: Task, old: Task, view: StoreView): boolean {
  if (successor.status.state !== 'new' || old.networks.length === 0) return false;
  const volumePlacement = new VolumePlacement(view, successor);
  return [...view.nodes.values()].some(({ id }) => volumePlacement.allows(id) && fitsOnNode(view, successor, id));
}

/**
 * Returns when the successor may take over: once its version has run on its node for a minimum time (the trial period),
 * since even a crashing task runs for a moment. Another task there may have passed that period already. Returns
 * Infinity if the successor is not ready.
 */
function computeTakeoverTime({ view, now }: ReconcilePlan, service: Service, successor: Task): Millis {
  if (!isRunningAndReady(successor)) return Infinity;
  const starts = [...view.tasks.byNode(successor.node_id)]
    .filter((task) => task.service_id === service.id && isRunningAndReady(task) && !isTaskOutdated(task, service, view))
    .filter((task) => !task.prepared_ahead)
    .map(({ running_since }) => parseTime(running_since));
  const minRunTime = Math.min(readUpdateRules(service.spec, 'update_config').monitor, limits.move_trial_ms);
  return computeWaitEnd(Math.min(parseTime(successor.running_since), ...starts), minRunTime, now);
}

/**
 * Whether a move in the slot takes a turn, which it does from the creation of the successor until a task of the slot
 * has run.
 */
export function isMoving({ tasks }: TaskSlot): boolean {
  const successorIndex = tasks.findLastIndex((task) => task.replaces !== '');
  const successor = tasks[successorIndex];
  if (!successor) return false;
  if (tasks.some((task) => task.id === successor.replaces && isDesiredToRun(task))) return isDesiredToRun(successor);
  const later = tasks.slice(successorIndex);
  return (
    later.every((task) => task.running_since === '') &&
    later.some((task) => isDesiredToRun(task) && !isUnschedulable(task))
  );
}

/**
 * After a stop-first move, the slot keeps its turn until its new task has passed the trial period, so that no further
 * task stops before that.
 */
function isAwaitingTakeover(plan: ReconcilePlan, service: Service, { tasks }: TaskSlot): boolean {
  const successor = tasks.findLast(isDesiredToRun);
  if (
    !successor ||
    isUnschedulable(successor) ||
    isRunningButNotReady(successor) ||
    !findMoveOrigin(tasks, service, plan.view)
  )
    return false;
  const takeoverTime = computeTakeoverTime(plan, service, successor);
  if (takeoverTime > plan.now && takeoverTime !== Infinity) plan.scheduleWakeup(takeoverTime);
  return takeoverTime > plan.now;
}

/** Whether the task must leave its drained node when its turn comes. */
export function isLeaving(task: Task, service: Service, view: StoreView): boolean {
  return findMoveCause(task, service, view)?.kind === 'drained';
}

type MoveCause =
  /** The node is drained. The task stops at `deadline` at the latest, which is Infinity if there is none. */
  | { kind: 'drained'; deadline: Millis }
  /** A move was requested. `to` is the id of the target node, or "" if the scheduler chooses. */
  | { kind: 'asked'; to: string };

function findMoveCause(task: Task, service: Service, view: StoreView): MoveCause | undefined {
  if (!needsRollingMove(task, service) || task.owner_task) return undefined; // it moves with the owner of its network namespace
  const node = view.nodes.get(task.node_id);
  if (node?.spec.availability === 'drain') return { kind: 'drained', deadline: getDrainDeadline(node) };
  return task.relocation && isRunningReplica(task, service)
    ? { kind: 'asked', to: task.relocation.node_id }
    : undefined;
}

function startMove(plan: ReconcilePlan, service: Service, slot: TaskSlot, old: Task, cause: MoveCause): void {
  const failed = slot.tasks.findLast((task) => task.replaces === old.id && exitedOnItsOwn(task));
  if (failed && cause.kind === 'asked') return plan.cancelRelocation(old);
  // If the last successor has failed and may not be restarted, give up. Draining the node again clears `move_failure`,
  // which updates the old task. Its version is then newer than the failed successor's, so the move is retried.
  if (failed && failed.version.index > old.version.index && !shouldRestart(failed, slot.tasks, plan.now))
    return plan.giveUpMove(old, describeTaskFailure(failed));
  const startAfter = failed && computeRestartTime(failed, service, plan.now);
  const place = { ...slot.place, node_id: cause.kind === 'asked' ? cause.to : '' };
  const startsFirst = movesStartFirst(old, service, plan.view);
  const task = createTask(plan, service, place, {
    desired_state:
      startAfter === undefined && startsFirst && !findStartingDependencies(plan, service) ? 'running' : 'ready',
    start_after: startAfter === undefined ? '' : formatRfc3339(startAfter),
    crashes: countConsecutiveCrashes(failed, service),
    extra_start_time: computeExtraStartTime(plan, slot.tasks, service),
    // Quick checks are health checks ahead of their interval, which shorten a gap in service. With start-first, the old
    // task still serves, so there is no gap to shorten.
    quick_checks: startsFirst ? 'never' : chooseQuickChecks(plan, service, false),
    ran_well: true, // only a task that has run is moved
    data_node_id: cause.kind === 'drained' ? findSlotDataNode(slot.tasks, service, plan.view) : '',
    replaces: old.id,
  });
  plan.createTask(task);
}

function advanceSuccessor(plan: ReconcilePlan, service: Service, old: Task, successor: Task): void {
  const waitUntil = isRunningButNotReady(successor)
    ? computeReadinessDeadline(successor, plan.now)
    : computeStartTime(successor, plan.now);
  if (waitUntil > plan.now) return plan.scheduleWakeup(waitUntil);
  if (isRunningButNotReady(successor)) plan.setDesiredState(successor, 'shutdown'); // the move starts over
  else if (movesStartFirst(old, service, plan.view)) {
    if (successor.desired_state === 'ready' && !waitsForStartingDependencies(plan, service, successor))
      plan.setDesiredState(successor, 'running');
  } else if (isAtLeast(successor.status.state, 'ready')) stopVoluntarily(plan, old);
}

/**
 * Whether the service may run on the node. If not, the new task would be stopped at once and created again, in a loop.
 */
function acceptsService(nodeId: string, service: Service, view: StoreView): boolean {
  const node = view.nodes.get(nodeId);
  return node !== undefined && acceptsServiceTasks(node, service);
}

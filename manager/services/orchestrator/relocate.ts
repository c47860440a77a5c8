/**
 * Moves running tasks of replicated services to other nodes without losing requests: the tasks of a drained node, and
 * tasks with a request to move (`Task.relocation`, from manager/services/rebalance). Moves use the order and the
 * `parallelism` of the service's updates; each slot that is moving, starting or not ready takes one of these "turns". A
 * moving task gets a successor (`Task.replaces`) while it keeps running. With start-first, it stops when the successor
 * runs. With stop-first, it stops when the successor is placed and prepared, so that the gap is short.
 *
 * If the successor does not fit or fails, the old task stays. A drain keeps trying, and stops the task only at the
 * node's `drain_deadline`. Any other move is cancelled. move-back.ts handles a failure after the old task has stopped.
 * All input is stored, so a new leader continues the moves. If a node becomes active again, it keeps the tasks that
 * have not moved yet. A drained task whose volume is being moved runs until that move stops it, or until the deadline.
 */
import { parseTime, rfc3339, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { findQuorumGroup } from '../../../model/disruption/members.js';
import { failureOf } from '../../../model/health/tasks.js';
import { drainDeadline } from '../../../model/node/drain.js';
import { isUpdatePaused } from '../../../model/service/update-state.js';
import { isPortOverdue, runsReady, runsUnready } from '../../../model/task/readiness.js';
import { isAtLeast, isWanted } from '../../../model/task/state.js';
import type { Service, Task } from '../../../proto/types.js';
import { fitsOn } from '../../rules/placement/place.js';
import { VolumeTerms } from '../../rules/placement/volume-terms.js';
import { STOPPED_FIRST, type Plan, type Slot } from '../../rules/tasks/plan.js';
import { crashesUpTo, restartAt, shouldRestart } from '../../rules/tasks/restart.js';
import { versionFor } from '../../rules/tasks/slot-version.js';
import { endedByItself, isDirty, isRefused, movesInTurn, newTask, takesTasks } from '../../rules/tasks/task.js';
import { readRules } from '../../rules/tasks/update-rules.js';
import { startsAt, waitsUntil } from '../../rules/tasks/wait.js';
import { dataNodeOf } from '../../rules/volumes/data-node.js';
import { movesWithVolume } from '../../rules/volumes/slot-volumes.js';
import { movesStartFirst } from '../../rules/volumes/task-order.js';
import type { StoreView } from '../../store/types.js';
import { extraStartTime } from './extra-start-time.js';
import { originOf } from './move-back.js';
import { quickChecksOf } from './quick-checks.js';
import { awaitedUntil } from './unready.js';
import { stopVoluntarily } from './voluntary-stop.js';

/**
 * Begins moves. Call it only when the slots themselves need no changes. `countBusy` returns how many turns are taken by
 * the update, by other starting tasks and by tasks that are not ready. It is called only if there is something to move.
 */
export function relocateService(plan: Plan, service: Service, slots: readonly Slot[], busy: () => number): void {
  const { view, now } = plan;
  if (!service.spec.mode.replicated) return;
  const candidates = slots.flatMap((slot) => candidateOf(slot, service, view) ?? []);
  if (candidates.length === 0) return;
  plan.isAttentive = true;
  // In a quorum group, a stop waits for the other members anyway, and reports that wait to the user.
  const taken = findQuorumGroup(service.spec, view.cluster()) ? 0 : busy();
  let free =
    readRules(service.spec, 'update_config').parallelism -
    taken -
    slots.filter((slot) => isMoving(slot) || awaitsTakeover(plan, service, slot)).length;
  // Skip the nodes on which a move has failed: their other tasks would fail in the same way.
  const givenUp = new Set(candidates.flatMap(({ task }) => (task.move_failure === '' ? [] : task.node_id)));
  for (const { slot, task, cause } of candidates) {
    if (plan.full) return;
    const own = versionFor(slot.tasks, service, view);
    const isOutdated = isDirty(task, own, view);
    if (cause.kind === 'drained') {
      const isReplacedAnyway = isOutdated && !isUpdatePaused(service); // the update replaces such tasks first
      if (cause.deadline <= now) plan.desire(task, 'shutdown');
      else if (cause.deadline !== Infinity) plan.wake(cause.deadline);
      if (cause.deadline <= now || isReplacedAnyway || givenUp.has(task.node_id) || movesWithVolume(task, view))
        continue;
    } else if (isOutdated || (cause.to !== '' && !isOpen(cause.to, own, view))) {
      plan.stay(task);
      continue;
    }
    // If the slot already has several tasks, `continueMove` handles them.
    if (slot.tasks.filter(isWanted).length !== 1) continue;
    // A task that is not ready serves no traffic, so its move needs no free turn.
    if (runsUnready(task) || free-- > 0) startMove(plan, own, slot, task, cause);
  }
}

/** Returns the slot's task that should move, if there is one. */
function candidateOf(
  slot: Slot,
  service: Service,
  view: StoreView,
): { slot: Slot; task: Task; cause: Cause } | undefined {
  for (const task of slot.tasks) {
    const cause = isWanted(task) ? causeOf(task, service, view) : undefined;
    if (cause) return { slot, task, cause };
  }
  return undefined;
}

/**
 * Takes the next step of a move. `desired` are the slot's tasks that are desired to run, and none of them may have
 * terminated. Returns true if a move is in progress, in which case nothing else may change these tasks.
 */
export function continueMove(plan: Plan, service: Service, wanted: readonly Task[]): boolean {
  const next = wanted.findLast((task) => task.replaces !== '');
  if (!next || wanted.length > 2) return false;
  const old = wanted.find((task) => task.id === next.replaces);
  if (!old) {
    // The task to replace has terminated meanwhile. The successor must not keep waiting for one particular node that
    // has no room.
    if (!isRefused(next) || next.node_id === '') return false;
    plan.desire(next, 'remove');
    return true;
  }
  plan.isAttentive = true;
  const cause = causeOf(old, service, plan.view);
  const takeover = takeoverAt(plan, service, next);
  if (cause?.kind === 'drained' && cause.deadline > plan.now && cause.deadline !== Infinity) plan.wake(cause.deadline);
  if (takeover <= plan.now) stopVoluntarily(plan, old);
  else if (!cause || isDirty(next, service, plan.view)) plan.desire(next, 'shutdown');
  else if (cause.kind === 'drained' && cause.deadline <= plan.now) plan.desire(old, 'shutdown');
  else if (takeover !== Infinity) plan.wake(takeover);
  else if (isPortOverdue(next)) {
    if (cause.kind === 'asked') plan.stay(old);
    else plan.giveUpMove(old, failureOf(next));
    plan.desire(next, 'shutdown');
  } else if (!isRefused(next)) awaitSuccessor(plan, service, old, next);
  else if (cause.kind === 'asked') {
    plan.stay(old);
    plan.desire(next, 'remove');
  } else if (lacksOnlyAddresses(next, old, plan.view)) stopVoluntarily(plan, old, STOPPED_FIRST);
  return true;
}

/** Whether the successor fits on a node, and only waits for the old task's addresses in a network that is full. */
function lacksOnlyAddresses(next: Task, old: Task, view: StoreView): boolean {
  if (next.status.state !== 'new' || old.networks.length === 0) return false;
  const terms = new VolumeTerms(view, next);
  return [...view.nodes.values()].some(({ id }) => terms.allows(id) && fitsOn(view, next, id));
}

/**
 * Returns when the successor may take over: once its version has run on its node for a trial period, since even a
 * crashing task runs for a moment. Another task there may have passed that period already. Returns Infinity if the
 * successor is not ready.
 */
function takeoverAt({ view, now }: Plan, service: Service, next: Task): Millis {
  if (!runsReady(next)) return Infinity;
  const starts = [...view.tasks.byNode(next.node_id)]
    .filter((task) => task.service_id === service.id && runsReady(task) && !isDirty(task, service, view))
    .map(({ running_since }) => parseTime(running_since));
  const trial = Math.min(readRules(service.spec, 'update_config').monitor, limits.move_trial_ms);
  return waitsUntil(Math.min(parseTime(next.running_since), ...starts), trial, now);
}

/**
 * Whether a move in the slot takes a turn, which it does from the creation of the successor until a task of the slot
 * has run.
 */
export function isMoving({ tasks }: Slot): boolean {
  const at = tasks.findLastIndex((task) => task.replaces !== '');
  const next = tasks[at];
  if (!next) return false;
  if (tasks.some((task) => task.id === next.replaces && isWanted(task))) return isWanted(next);
  const later = tasks.slice(at);
  return later.every((task) => task.running_since === '') && later.some((task) => isWanted(task) && !isRefused(task));
}

/**
 * After a stop-first move, the slot keeps its turn until its new task has passed the trial period, so that no further
 * task stops before that.
 */
function awaitsTakeover(plan: Plan, service: Service, { tasks }: Slot): boolean {
  const next = tasks.findLast(isWanted);
  if (!next || isRefused(next) || runsUnready(next) || !originOf(tasks, service, plan.view)) return false;
  const at = takeoverAt(plan, service, next);
  if (at > plan.now && at !== Infinity) plan.wake(at);
  return at > plan.now;
}

/** Whether the task must leave its drained node when its turn comes. */
export function isLeaving(task: Task, service: Service, view: StoreView): boolean {
  return causeOf(task, service, view)?.kind === 'drained';
}

type Cause =
  /** The node is drained. The task stops at `deadline` at the latest, which is Infinity if there is none. */
  | { kind: 'drained'; deadline: Millis }
  /** A move was requested. `to` is the id of the target node, or "" if the scheduler chooses. */
  | { kind: 'asked'; to: string };

function causeOf(task: Task, service: Service, view: StoreView): Cause | undefined {
  if (!movesInTurn(task, service) || task.owner_task) return undefined; // a pod's member moves with its owner
  const node = view.nodes.get(task.node_id);
  if (node?.spec.availability === 'drain') return { kind: 'drained', deadline: drainDeadline(node) };
  return task.relocation ? { kind: 'asked', to: task.relocation.node_id } : undefined;
}

function startMove(plan: Plan, service: Service, slot: Slot, old: Task, cause: Cause): void {
  const failed = slot.tasks.findLast((task) => task.replaces === old.id && endedByItself(task));
  if (failed && cause.kind === 'asked') return plan.stay(old);
  // Draining the node again clears `move_failure`. The old task is then newer than the failed one, so the move is
  // retried.
  if (failed && failed.version.index > old.version.index && !shouldRestart(failed, slot.tasks, plan.now))
    return plan.giveUpMove(old, failureOf(failed));
  const after = failed && restartAt(failed, service, plan.now);
  const place = { ...slot.place, node_id: cause.kind === 'asked' ? cause.to : '' };
  const startsFirst = movesStartFirst(old, service, plan.view);
  const task = newTask(plan, service, place, {
    desired_state: after === undefined && startsFirst ? 'running' : 'ready',
    start_after: after === undefined ? '' : rfc3339(after),
    crashes: crashesUpTo(failed, service),
    extra_start_time: extraStartTime(plan, slot.tasks, service),
    // While the old task still serves, the successor can wait for the engine's own health check.
    quick_checks: startsFirst ? 'never' : quickChecksOf(plan, service, false),
    ran_well: true, // only a task that has run is moved
    data_node_id: cause.kind === 'drained' ? dataNodeOf(slot.tasks, service, plan.view) : '',
    replaces: old.id,
  });
  plan.create(task);
}

function awaitSuccessor(plan: Plan, service: Service, old: Task, next: Task): void {
  const after = runsUnready(next) ? awaitedUntil(next, plan.now) : startsAt(next, plan.now);
  if (after > plan.now) return plan.wake(after);
  if (runsUnready(next)) plan.desire(next, 'shutdown'); // the move starts over
  else if (movesStartFirst(old, service, plan.view)) {
    if (next.desired_state === 'ready') plan.desire(next, 'running');
  } else if (isAtLeast(next.status.state, 'ready')) stopVoluntarily(plan, old);
}

/**
 * Whether the service may run on the node. If not, the new task would be stopped at once and created again, in a loop.
 */
function isOpen(nodeId: string, service: Service, view: StoreView): boolean {
  const node = view.nodes.get(nodeId);
  return node !== undefined && takesTasks(node, service);
}

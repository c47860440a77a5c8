/**
 * Determines for each slot (replica position) of a service whether it serves, and if not, whether that is planned. The
 * health rules for services build on this.
 */
import { parseTime, type Millis, type Nanos } from '../../lib/clock.js';
import { groupBy } from '../../lib/group-by.js';
import type { Service, Task } from '../../proto/types.js';
import { slotOf } from '../convergence/observed.js';
import { isHeldForData, taskReason } from '../reasons.js';
import { isUp } from '../service/canary.js';
import { isJob } from '../service/mode.js';
import { wantedReplicas, wantsNoTasks } from '../service/stopped.js';
import { awaitsPort, isPortOverdue } from '../task/readiness.js';
import { isOwnEnd, isTerminal, isWanted } from '../task/state.js';
import type { Facts } from './problem.js';

/** How long a task may take to get its image and become ready. It is independent of the alert delay setting. */
export const START_MAX: Millis = 15 * 60_000;
/** A routed port that stays closed for longer is more likely wrong than slow. */
const PORT_MAX: Millis = 60_000;
/** With at least this restart delay, a task that exits successfully is meant to run periodically. */
const REST_MIN: Nanos = 30e9;

/** The states in which a slot lacks a task, and that is not planned. */
const HURT = ['lost', 'awaits_data', 'held', 'no_place', 'not_ready', 'failed', 'slow'] as const;

export interface Slot {
  /**
   * `starting`: a planned gap, as in an update, a drain or a volume operation. `idle`: the slot currently needs no
   * task. `held`: the task is held back to protect its data. `no_place`: the task cannot be scheduled.
   */
  state: 'up' | 'starting' | 'idle' | (typeof HURT)[number];
  /** The task that determines the state. */
  task: Task;
  /** All tasks of the slot, oldest first. */
  tasks: readonly Task[];
}

export interface ServiceState {
  service: Service;
  /**
   * Empty if the service should have no tasks, or is in a steady state. Canaries are omitted: their failure pauses the
   * update.
   */
  slots: readonly Slot[];
  /** The slots that lack a task although they should have one. Empty for a job. */
  hurt: readonly Slot[];
  up: number;
  wanted: number;
}

export function stateOf(service: Service, facts: Facts): ServiceState {
  const all = wantsNoTasks(service) ? [] : [...facts.view.tasks.byService(service.id)];
  const resting = countAtRest(service, all, facts);
  if (resting !== undefined) return { service, slots: [], hurt: [], up: resting, wanted: resting };
  const kept = all.filter((task) => !task.canary && !task.prepared_ahead && task.desired_state !== 'remove');
  const slots = [...groupBy(kept, slotOf).values()].flatMap((tasks) => slotWith(tasks.sort(byAge), facts) ?? []);
  const count = (state: Slot['state']): number => slots.filter((slot) => slot.state === state).length;
  const [up, wanted] = [count('up'), Math.max(0, (wantedReplicas(service) ?? slots.length) - count('idle'))];
  const isShort = up < wanted && !isJob(service.spec);
  return { service, slots, up, wanted, hurt: isShort ? slots.filter(isHurt) : [] };
}

/**
 * Returns the number of a service's tasks if they all serve, and no rule could find a problem in its slots. This fast
 * path applies to nearly all services, and saves most of the work.
 */
function countAtRest(service: Service, tasks: readonly Task[], facts: Facts): number | undefined {
  if (isJob(service.spec)) return undefined;
  const replicas = wantedReplicas(service);
  const memory = Math.max(facts.times.event, START_MAX);
  let up = 0;
  for (const task of tasks) {
    if (isWanted(task)) {
      if (task.canary || !isUp(task) || isOnLostNode(task, facts)) return undefined;
      up++;
    } else if (hasEndedByItself(task)) {
      // Only the slots of a global service show how many tasks it should have.
      if (replicas === undefined || facts.now - parseTime(task.updated_at) < memory) return undefined;
    }
  }
  return up === (replicas ?? up) ? up : undefined;
}

const isHurt = ({ state }: Slot): boolean => HURT.some((one) => one === state);
const byAge = (a: Task, b: Task): number => (a.created_at < b.created_at ? -1 : a.created_at > b.created_at ? 1 : 0);

export const isOnLostNode = ({ node_id }: Task, { view }: Facts): boolean =>
  view.nodes.get(node_id)?.status.state === 'down';

/** Whether the task exited without being told to stop, and not because its node or engine went down (`unheard`). */
export const hasEndedByItself = ({ status }: Task): boolean => isOwnEnd(status.state) && !status.unheard;
export const hasFailed = (task: Task): boolean => hasEndedByItself(task) && task.status.state !== 'complete';
export const hasNoPlace = ({ status }: Task): boolean =>
  status.err !== '' &&
  !isHeldForData(status) &&
  (status.state === 'pending'
    ? taskReason(status) !== 'volume_held' && taskReason(status) !== 'awaits_volume'
    : taskReason(status) === 'awaits_addresses');

/** Whether the task has completed, and is not meant to restart immediately. */
export function isDone(task: Task): boolean {
  const { condition = 'any', delay = 0 } = task.spec.restart_policy ?? {};
  return task.status.state === 'complete' && !task.status.unheard && (condition !== 'any' || delay >= REST_MIN);
}

function slotWith(tasks: readonly Task[], facts: Facts): Slot | undefined {
  const slot = (state: Slot['state'], task: Task): Slot => ({ state, task, tasks });
  const serving = tasks.findLast((task) => isWanted(task) && isUp(task) && !isOnLostNode(task, facts));
  if (serving) return slot('up', serving);
  const task = tasks.findLast(isWanted) ?? tasks.at(-1);
  if (!task) return undefined;
  // A global service needs no task on a node that is down, drained or removed.
  const node = facts.view.nodes.get(task.node_id);
  if (task.slot === 0 && (!node || node.status.state === 'down' || node.spec.availability === 'drain'))
    return slot('idle', task);
  if (taskReason(task.status) === 'awaits_volume') return slot('awaits_data', task);
  if (isWanted(task) && isHeldForData(task.status)) return slot('held', task);
  if (isDone(task)) return slot('idle', task);
  if (isOnLostNode(task, facts)) return slot('lost', task);
  if (hasEndedByItself(task)) return slot('failed', task);
  if (!isWanted(task)) return slot(task.slot === 0 ? 'idle' : 'starting', task);
  if (task.status.state === 'running') return slot(task.status.unheard ? 'starting' : 'not_ready', task);
  if (lacksPort(task, facts)) return slot('not_ready', task);
  return slot(...onItsWay(task, tasks[tasks.indexOf(task) - 1], facts));
}

const lacksPort = (task: Task, { now }: Facts): boolean =>
  isPortOverdue(task) || (awaitsPort(task) && now - parseTime(task.updated_at) > PORT_MAX);

/** Classifies a task that does not run yet by what happened to the previous task of its slot. */
function onItsWay(task: Task, before: Task | undefined, facts: Facts): [Slot['state'], Task] {
  if (before && isOnLostNode(before, facts) && wasLostWith(before, facts)) return ['lost', before];
  const isStopping = before !== undefined && before.status.state === 'running';
  if (hasNoPlace(task) && !isStopping) return ['no_place', task];
  if (before && isDone(before)) return ['idle', task];
  if (before && hasEndedByItself(before)) return ['failed', before];
  if (task.crashes > 0) return ['failed', task];
  const reason = taskReason(task.status);
  const waitsForOthers = reason === 'awaits_dependencies' || reason === 'volume_held';
  return [!waitsForOthers && facts.now - parseTime(task.updated_at) > START_MAX ? 'slow' : 'starting', task];
}

/** Whether the task was still running when its node went down, unlike a task that was drained before. */
export function wasLostWith({ status, updated_at, node_id }: Task, { view }: Facts): boolean {
  return !isTerminal(status.state) || updated_at >= (view.nodes.get(node_id)?.status.down_since ?? '');
}

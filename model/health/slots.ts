/**
 * Determines for each slot of a service whether it serves, and if not, whether that is planned. The health rules for
 * services build on this.
 */
import { parseTime, type Millis, type Nanos } from '../../lib/clock.js';
import type { Service, Task } from '../../proto/types.js';
import { getSlotKey } from '../convergence/observed.js';
import { isHeldForData, getTaskReason } from '../reasons.js';
import { isTaskUp } from '../service/canary.js';
import { isJob } from '../service/mode.js';
import { getDesiredReplicas, shouldHaveNoTasks } from '../service/stopped.js';
import { isInFirstStart } from '../task/first-start.js';
import { isWaitingForPort, isPortOverdue } from '../task/readiness.js';
import { isSelfTerminated, isTerminal, isDesiredToRun } from '../task/state.js';
import type { HealthContext } from './problem.js';

/** How long a task may take to get its image and become ready. It is independent of the alert delay setting. */
export const START_TIMEOUT_MS: Millis = 15 * 60_000;
/**
 * If a task does not listen on the port of its HTTP route within this time, the port is more likely wrong than the task
 * slow.
 */
const PORT_TIMEOUT_MS: Millis = 60_000;
/** With at least this restart delay, a task that exits successfully is meant to run periodically. */
const PERIODIC_DELAY_MIN: Nanos = 30e9;

/** The states in which a slot lacks a task, and that is not planned. */
const UNHEALTHY_STATES = ['lost', 'awaits_data', 'held', 'no_place', 'not_ready', 'failed', 'slow'] as const;

export interface SlotHealth {
  /**
   * - "up": a task serves.
   * - "starting": a planned gap, as in an update, a drain or a volume operation.
   * - "idle": the slot currently needs no task.
   * - "lost": the task's node is down.
   * - "awaits_data": the task cannot run on the node with its volume.
   * - "held": the task may not start, because that would put its data at risk.
   * - "no_place": the task cannot be scheduled.
   * - "not_ready": the task fails its readiness check, or does not listen on its port.
   * - "failed": the slot's task has exited or crashed.
   * - "slow": the task has not started within `START_TIMEOUT_MS`.
   */
  state: 'up' | 'starting' | 'idle' | (typeof UNHEALTHY_STATES)[number];
  /** The task that determines the state. */
  task: Task;
  /** All tasks of the slot, oldest first. */
  tasks: readonly Task[];
}

export interface ServiceHealth {
  service: Service;
  /**
   * Empty if the service should have no tasks, or is in a steady state. Canaries are omitted: their failure pauses the
   * update.
   */
  slots: readonly SlotHealth[];
  /** The slots that lack a task although they should have one. Empty for a job. */
  unhealthySlots: readonly SlotHealth[];
  up: number;
  wanted: number;
}

export function assessServiceHealth(service: Service, context: HealthContext): ServiceHealth {
  const allTasks = shouldHaveNoTasks(service) ? [] : [...context.view.tasks.byService(service.id)];
  const steadyCount = countSteadyTasks(service, allTasks, context);
  if (steadyCount !== undefined)
    return { service, slots: [], unhealthySlots: [], up: steadyCount, wanted: steadyCount };
  /** A task that is `prepared_ahead` belongs to a slot whose turn in the update has not come yet. */
  const relevantTasks = allTasks.filter(
    (task) => !task.canary && !task.prepared_ahead && task.desired_state !== 'remove',
  );
  const slots = [...Map.groupBy(relevantTasks, getSlotKey).values()].flatMap(
    (tasks) => assessSlot(tasks.sort(compareByCreation), context) ?? [],
  );
  const count = (state: SlotHealth['state']): number => slots.filter((slot) => slot.state === state).length;
  const [up, wanted] = [count('up'), Math.max(0, (getDesiredReplicas(service) ?? slots.length) - count('idle'))];
  const lacksTasks = up < wanted && !isJob(service.spec);
  return { service, slots, up, wanted, unhealthySlots: lacksTasks ? slots.filter(isUnhealthy) : [] };
}

/**
 * Returns the number of a service's tasks if they all serve, and no rule could find a problem in its slots. This fast
 * path applies to nearly all services, and saves most of the work.
 */
function countSteadyTasks(service: Service, tasks: readonly Task[], context: HealthContext): number | undefined {
  if (isJob(service.spec)) return undefined;
  const replicas = getDesiredReplicas(service);
  /**
   * A health rule may still report a task that has exited within this time. `times.event` is how long past events are
   * reported.
   */
  const lookbackMs = Math.max(context.times.event, START_TIMEOUT_MS);
  let up = 0;
  for (const task of tasks) {
    if (isDesiredToRun(task)) {
      if (task.canary || !isTaskUp(task) || isOnLostNode(task, context)) return undefined;
      up++;
    } else if (hasExitedOnItsOwn(task)) {
      // Only the slots of a global service show how many tasks it should have.
      if (replicas === undefined || context.now - parseTime(task.updated_at) < lookbackMs) return undefined;
    }
  }
  return up === (replicas ?? up) ? up : undefined;
}

const isUnhealthy = ({ state }: SlotHealth): boolean => UNHEALTHY_STATES.some((unhealthy) => unhealthy === state);
const compareByCreation = (a: Task, b: Task): number =>
  a.created_at < b.created_at ? -1 : a.created_at > b.created_at ? 1 : 0;

export const isOnLostNode = ({ node_id }: Task, { view }: HealthContext): boolean =>
  view.nodes.get(node_id)?.status.state === 'down';

/** Whether the task exited without being told to stop, and not because its node or engine went down (`unheard`). */
export const hasExitedOnItsOwn = ({ status }: Task): boolean => isSelfTerminated(status.state) && !status.unheard;
export const hasFailed = (task: Task): boolean => hasExitedOnItsOwn(task) && task.status.state !== 'complete';
/**
 * Whether the task finds no node, or no free address. These waits do not count: for the node with its volume
 * ("awaits_volume"), for a user's decision because its start would put data at risk (`isHeldForData`), or for a volume
 * that a move, a backup or a restore briefly needs ("volume_held").
 */
export const cannotBeScheduled = ({ status }: Task): boolean =>
  status.err !== '' &&
  !isHeldForData(status) &&
  (status.state === 'pending'
    ? getTaskReason(status) !== 'volume_held' && getTaskReason(status) !== 'awaits_volume'
    : getTaskReason(status) === 'awaits_addresses');

/** Whether the task has completed, and is not meant to restart immediately. */
export function isFinished(task: Task): boolean {
  const { condition = 'any', delay = 0 } = task.spec.restart_policy ?? {};
  return (
    task.status.state === 'complete' && !task.status.unheard && (condition !== 'any' || delay >= PERIODIC_DELAY_MIN)
  );
}

function assessSlot(tasks: readonly Task[], context: HealthContext): SlotHealth | undefined {
  const toSlot = (state: SlotHealth['state'], task: Task): SlotHealth => ({ state, task, tasks });
  const serving = tasks.findLast((task) => isDesiredToRun(task) && isTaskUp(task) && !isOnLostNode(task, context));
  if (serving) return toSlot('up', serving);
  const task = tasks.findLast(isDesiredToRun) ?? tasks.at(-1);
  if (!task) return undefined;
  // A global service (slot 0) needs no task on a node that is down, drained or removed.
  const node = context.view.nodes.get(task.node_id);
  if (task.slot === 0 && (!node || node.status.state === 'down' || node.spec.availability === 'drain'))
    return toSlot('idle', task);
  if (getTaskReason(task.status) === 'awaits_volume') return toSlot('awaits_data', task);
  if (isDesiredToRun(task) && isHeldForData(task.status)) return toSlot('held', task);
  if (isFinished(task)) return toSlot('idle', task);
  if (isOnLostNode(task, context)) return toSlot('lost', task);
  if (hasExitedOnItsOwn(task)) return toSlot('failed', task);
  if (!isDesiredToRun(task)) return toSlot(task.slot === 0 ? 'idle' : 'starting', task);
  if (task.status.state === 'running') return toSlot(task.status.unheard ? 'starting' : 'not_ready', task);
  if (lacksPort(task, context)) return toSlot('not_ready', task);
  return toSlot(...assessStartingTask(task, tasks[tasks.indexOf(task) - 1], context));
}

const lacksPort = (task: Task, { now }: HealthContext): boolean =>
  isPortOverdue(task) ||
  (isWaitingForPort(task) && !isInFirstStart(task) && now - parseTime(task.updated_at) > PORT_TIMEOUT_MS);

/** Classifies a task that does not run yet by what happened to the previous task of its slot. */
function assessStartingTask(
  task: Task,
  previous: Task | undefined,
  context: HealthContext,
): [SlotHealth['state'], Task] {
  if (previous && isOnLostNode(previous, context) && wasLostWithNode(previous, context)) return ['lost', previous];
  const isStopping = previous !== undefined && previous.status.state === 'running';
  if (cannotBeScheduled(task) && !isStopping) return ['no_place', task];
  if (previous && isFinished(previous)) return ['idle', task];
  if (previous && hasExitedOnItsOwn(previous)) return ['failed', previous];
  if (task.crashes > 0) return ['failed', task];
  const reason = getTaskReason(task.status);
  if (reason === 'path_unresponsive') return ['slow', task];
  const waitsForOthers = reason === 'awaits_dependencies' || reason === 'volume_held';
  return [!waitsForOthers && context.now - parseTime(task.updated_at) > START_TIMEOUT_MS ? 'slow' : 'starting', task];
}

/** Whether the task was still running when its node went down, unlike a task that was drained before. */
export function wasLostWithNode({ status, updated_at, node_id }: Task, { view }: HealthContext): boolean {
  return !isTerminal(status.state) || updated_at >= (view.nodes.get(node_id)?.status.down_since ?? '');
}

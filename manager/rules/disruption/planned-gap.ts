/**
 * A planned gap lasts from the order to stop a service's last serving task until a successor serves. For a quorum
 * group, it is the time without a majority. It is read from the tasks, so it covers every action that stops them, and
 * no crash or lost node. Pure.
 */
import { listGroupServices } from '../../../model/disruption/availability.js';
import { getTaskReason } from '../../../model/reasons.js';
import { isGlobal, isJobService } from '../../../model/service/job-runs.js';
import { isRunningAndReady } from '../../../model/task/readiness.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import type { Service, Task } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { isExcludedFromTraffic } from '../tasks/canary-traffic.js';
import { hasTerminated, isOnLostNode, mayHaveContainer } from '../tasks/task.js';
import { isMeantToServe, isStuck } from './expected-task.js';

export interface PlannedGap {
  /**
   * The tasks that get the service's connections during the gap, since no other task could: those that are about to
   * stop, so that their clients can finish, and then their successors, so that all nodes know them before they serve.
   */
  readonly interimTasks: readonly Task[];
  /** The other services of its quorum group, if they keep its majority. Their clients need not wait. */
  readonly alternatives: readonly Service[];
}

type SlotState =
  | { readonly is: 'serving' | 'down' }
  /** `stopped` is the last task that has served. */
  | { readonly is: 'restarting'; readonly stopped: Task; readonly successor: Task | undefined };

export function findPlannedGap(service: Service, view: StoreView): PlannedGap | undefined {
  if (isJobService(service)) return undefined;
  const group = listGroupServices(view, service);
  const members = group.reduce((sum, { spec }) => sum + (spec.mode.replicated?.replicas ?? 0), 0);
  const needed = Math.floor(members / 2) + 1;
  const own = assessSlots(service, view);
  const others = group.filter(({ id }) => id !== service.id);
  const all = [...own, ...others.flatMap((other) => assessSlots(other, view))];
  const count = (state: SlotState['is']): number => all.filter(({ is }) => is === state).length;
  const isServed = own.some(({ is }) => is === 'serving') && count('serving') >= needed;
  const willServe = own.some(({ is }) => is !== 'down') && count('serving') + count('restarting') >= needed;
  if (isServed || !willServe) return undefined;
  return {
    interimTasks: own.flatMap((slot) => findInterimTask(slot, view) ?? []),
    alternatives: count('serving') >= needed ? others : [],
  };
}

/** Returns the task that shows that its slot is restarting, and so must stay stored. */
export function findStoppedPredecessor(tasks: readonly Task[], service: Service, view: StoreView): Task | undefined {
  const slot = assessSlot(tasks, service, view);
  return slot.is === 'restarting' ? slot.stopped : undefined;
}

const assessSlots = (service: Service, view: StoreView): SlotState[] =>
  [...Map.groupBy(view.tasks.byService(service.id), (task) => task.slot || task.node_id).values()].map((tasks) =>
    assessSlot(tasks, service, view),
  );

function assessSlot(slotTasks: readonly Task[], service: Service, view: StoreView): SlotState {
  const tasks = slotTasks.filter((task) => !task.run && !isExcludedFromTraffic(task, view));
  // A task that has drained was not the last to serve, however late it ends.
  const lastEnded = tasks
    .filter((task) => task.running_since !== '' && !isDesiredToRun(task) && !task.canary && !task.draining)
    .reduce<Task | undefined>((a, b) => (a && a.version.index > b.version.index ? a : b), undefined);
  // A worker never listens, and is not awaited.
  const mayListen = lastEnded !== undefined && lastEnded.status.listener !== 'silent';
  const hasServed = ({ running_since, status }: Task): boolean =>
    running_since !== '' && !(status.listener === 'awaited' && mayListen);
  const desired = tasks.filter(isDesiredToRun);
  if (desired.some((task) => hasServed(task) && isUp(task, view))) return { is: 'serving' };
  const stopped = desired.find(hasServed) ?? lastEnded;
  if (!stopped || !isMeantToServe(service, view)) return { is: 'down' };
  const successors = desired.filter((task) => !hasServed(task));
  const successor = successors.find((task) => task.desired_state === 'running' && !isStuck(task)) ?? successors.at(-1);
  const isPlanned = wasOrderedToStop(stopped, view) || isOnRebootingNode(stopped, view);
  // The successor may be created by a later commit than the stop. A global service may have left the node for good.
  const isReturning = successor
    ? !isStuck(successor)
    : !hasEndedSuccessor(stopped, tasks) && !hasLeftNode(stopped, service, view);
  return isPlanned && isReturning ? { is: 'restarting', stopped, successor } : { is: 'down' };
}

/** A successor that was given up before the stop, as after a drain that has ended, says nothing about the next. */
const hasEndedSuccessor = (stopped: Task, tasks: readonly Task[]): boolean =>
  tasks.slice(tasks.indexOf(stopped) + 1).some(({ version }) => version.index >= stopped.version.index);

/** A host may go at any moment once its reboot is prepared, and need not tell anybody. */
function isUp(task: Task, view: StoreView): boolean {
  if (task.status.unheard || task.status.withdrawn || isOnLostNode(task, view)) return false;
  return isRunningAndReady(task) && view.nodes.get(task.node_id)?.reboot?.state !== 'prepared';
}

function wasOrderedToStop(task: Task, view: StoreView): boolean {
  const { state, unheard } = task.status;
  if (task.desired_state !== 'shutdown' || unheard) return false;
  return state === 'shutdown' || (state === 'running' && !isOnLostNode(task, view));
}

function isOnRebootingNode({ node_id, desired_state }: Task, view: StoreView): boolean {
  const reboot = view.nodes.get(node_id)?.reboot;
  return Boolean(reboot) && reboot?.state !== 'preparing' && desired_state !== 'remove';
}

const hasLeftNode = (task: Task, service: Service, view: StoreView): boolean =>
  isGlobal(service) && !service.stopped && !isOnRebootingNode(task, view);

function findInterimTask(slot: SlotState, view: StoreView): Task | undefined {
  if (slot.is !== 'restarting') return undefined;
  const { stopped, successor } = slot;
  if (successor?.desired_state === 'running' && mayHaveContainer(successor, view)) return successor;
  const isReachable = !hasTerminated(stopped) && !stopped.status.unheard && !isOnLostNode(stopped, view);
  // Writes to a copy that has been replaced would be lost.
  return isReachable && getTaskReason(stopped.status) !== 'volume_replaced' ? stopped : undefined;
}

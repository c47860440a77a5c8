/**
 * Computes how far a rolling update has come in each slot, from the stored tasks. At most `parallelism` slots are
 * updated at once: each of them "takes a turn". A `StoreMoment` is a view of the cluster store together with the
 * current time.
 */
import { parseTime, formatRfc3339, type Millis } from '../../../lib/clock.js';
import { isPortOverdue } from '../../../model/task/readiness.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import type { Service, Task } from '../../../proto/types.js';
import { computeConfirmedUptime } from '../../rules/tasks/head-start.js';
import type { ReconcilePlan, TaskSlot } from '../../rules/tasks/plan.js';
import { exitedOnItsOwn, isTaskOutdated, isFinished, isUnschedulable } from '../../rules/tasks/task.js';
import { getUpdateRules, type UpdateRules } from '../../rules/tasks/update-rules.js';
import type { StoreMoment, StoreView } from '../../store/types.js';
import { isMoving } from './relocate.js';
import { isAwaitingReadiness, findOverdueTask } from './unready.js';

/** A service's update: the current one, the last one, or one that would begin now. */
export interface RollingUpdate {
  service: Service;
  rules: UpdateRules;
  /**
   * Tasks created since this time belong to the update, even after it is complete. So a slot in which the update has
   * failed is not tried again.
   */
  since: string;
}

export const toRollingUpdate = (service: Service, now: Millis): RollingUpdate => ({
  service,
  rules: getUpdateRules(service),
  since: service.update_status?.started_at || formatRfc3339(now),
});

/** The state of a slot in the update. */
export interface SlotUpdateProgress {
  slot: TaskSlot;
  /**
   * Whether the update has yet to create a task in the slot: the slot has no task of the current spec, or those that it
   * had have failed.
   */
  pending: boolean;
  /**
   * Whether the update replaces, or has replaced, the slot's task. False for a slot that was already up to date and has
   * only lost a task.
   */
  touched: boolean;
  /**
   * Whether the slot had no task before the update began, because the service was scaled up since. Such a slot takes no
   * turn, since its start stops nothing.
   */
  isNew: boolean;
  /**
   * The update's first task in the slot that has run or exited on its own. If there is none, its first task that is
   * desired to run.
   */
  first: Task | undefined;
  /** When `first` began to run, or exited before it ran. */
  settledAt: Millis | undefined;
  /**
   * Whether a new task of the slot, created for whatever reason, has neither run nor terminated yet, so that the slot
   * may have no running task. False if `pending`.
   */
  underWay: boolean;
  /** The update's task that counts as the slot's failure: it has exited early, or has not been ready for too long. */
  failed: Task | undefined;
}

/**
 * Returns the task that the update must replace in the slot. If no task is desired to run, that is the last task, if it
 * is outdated.
 */
export function findOutdatedTask({ tasks }: TaskSlot, service: Service, view: StoreView): Task | undefined {
  const desired = tasks.filter(isDesiredToRun);
  const candidates = desired.length > 0 ? desired : tasks.slice(-1);
  return candidates.findLast((task) => isTaskOutdated(task, service, view));
}

export function computeSlotProgress(moment: StoreMoment, update: RollingUpdate, slot: TaskSlot): SlotUpdateProgress {
  const { view } = moment;
  const { service, rules, since } = update;
  const { tasks } = slot;
  const outdated = findOutdatedTask(slot, service, view);
  // The update's tasks in a slot come after the task that they replace.
  const later = outdated ? tasks.slice(tasks.indexOf(outdated) + 1) : tasks;
  const updateTasks = later.filter((task) => belongsToUpdate(task, service, since, view));
  // A task that was abandoned before it ran, because its node was lost, does not count. Its successor does.
  const first = updateTasks.find((task) => findSettleTime(task) !== undefined) ?? updateTasks.find(isDesiredToRun);
  const settledAt = first && findSettleTime(first);
  const upToDate = tasks.filter((task) => isDesiredToRun(task) && !isTaskOutdated(task, service, view));
  const isDue = (outdated !== undefined && upToDate.length === 0) || isFailing(moment, update, slot);
  // A task that was evicted before it ran does not count as an attempt.
  const isTried = updateTasks.some((task) => isDesiredToRun(task) || exitedOnItsOwn(task));
  const pending = isDue && !isTried;
  const predecessor = updateTasks[0] && tasks[tasks.indexOf(updateTasks[0]) - 1];
  const wasHealthy =
    predecessor &&
    !isTaskOutdated(predecessor, service, view) &&
    predecessor.running_since !== '' &&
    !hasFailedEarly(predecessor, rules);
  const isNew = !pending && tasks.length > 0 && tasks[0] === updateTasks[0];
  const touched = pending || (first !== undefined && !wasHealthy);
  // A task that waits for its restart delay, or for resources on a node, may wait for long, and has not taken a turn.
  const hasStartingTask = upToDate.some(
    (task) => findSettleTime(task) === undefined && task.start_after === '' && !isUnschedulable(task),
  );
  const underWay = !pending && (isMoving(slot) || (first ? settledAt === undefined : hasStartingTask));
  const failed = first && (hasFailedEarly(first, rules) ? first : findOverdueTask(moment, slot));
  return { slot, pending, touched, isNew, first, settledAt, underWay, failed };
}

/**
 * Whether tasks of the current spec have failed in the slot, and none has done better since. An update that resumes
 * after a pause begins with these slots, and stops no other task until they run.
 */
function isFailing(moment: StoreMoment, { service, rules }: RollingUpdate, slot: TaskSlot): boolean {
  const { view, now } = moment;
  const { tasks } = slot;
  const state = service.update_status?.state ?? 'none';
  if (state !== 'none' && state !== 'updating') return false;
  if (findOverdueTask(moment, slot)) return true;
  const lastExitIndex = tasks.findLastIndex((task) => exitedOnItsOwn(task) && !isTaskOutdated(task, service, view));
  const last = tasks[lastExitIndex];
  if (!last || !hasFailedEarly(last, rules)) return false;
  const later = tasks.slice(lastExitIndex + 1);
  if (later.some((task) => task.running_since !== '' && parseTime(task.running_since) + rules.monitor < now))
    return false;
  return last.status.state !== 'complete' || isDesiredToRun(last) || later.some(isDesiredToRun);
}

/**
 * Returns how many slots have a task that is starting or not ready. A slot does not count if its task is moving to
 * another node, if it is new, or if it waits for resources on a node.
 */
export function countTurnsTaken(plan: ReconcilePlan, service: Service, slots: readonly TaskSlot[]): number {
  const update = toRollingUpdate(service, plan.now);
  return slots.filter((slot) => {
    const { first, underWay } = computeSlotProgress(plan, update, slot);
    const isStarting = underWay && !hasNeverRun(slot) && !(first && isUnschedulable(first));
    return !isMoving(slot) && (isStarting || isAwaitingReadiness(plan, slot));
  }).length;
}

/**
 * Whether no task of the slot has run yet, as after scaling up. Starting such a slot interrupts nothing. `ran_well` is
 * set if an earlier task of the same version has worked in the slot.
 */
const hasNeverRun = ({ tasks }: TaskSlot): boolean =>
  tasks.every((task) => task.running_since === '' && !task.ran_well);

/**
 * Whether the task was created by this update, or by a restart during it. Its spec distinguishes it from tasks of other
 * versions, and its creation time from an earlier attempt with the same spec.
 */
export function belongsToUpdate(task: Task, service: Service, since: string, view: StoreView): boolean {
  return task.created_at >= since && !isTaskOutdated(task, service, view);
}

/**
 * Returns when the task began to run, or failed before it ran. It also counts as a failure if a port for HTTP routes
 * has not opened in time (`isPortOverdue`). Returns undefined if neither has happened yet.
 */
export function findSettleTime(task: Task): Millis | undefined {
  if (task.running_since !== '') return parseTime(task.running_since);
  return exitedOnItsOwn(task) || isPortOverdue(task) ? parseTime(task.updated_at) : undefined;
}

/** Whether the task exited on its own before it ran or within the monitoring period, without completing its work. */
export function hasFailedEarly(task: Task, { failsWithin }: UpdateRules): boolean {
  if (!exitedOnItsOwn(task) || isFinished(task)) return false;
  return computeConfirmedUptime(task) <= failsWithin;
}

/**
 * Reconciles the slots of jobs. A job can be executed several times, and each execution is a "run". A replicated job
 * has the slots 1 to `total_completions`, of which at most `max_concurrent` are active. A global job has one slot for
 * each eligible node. A slot is done when a task of the current run has completed successfully in it, on any node and
 * with any desired state. If its task has failed and may not restart, the slot is given up, and the other slots
 * continue.
 *
 * The desired state of a job's task is `ready` or `running`, as for any other task, and `complete` after it has
 * completed.
 *
 * A slot is `occupied` if it has a task that is desired to run, `empty` if it needs one, and `finished` if it is done
 * or given up. `plan` collects the writes of one transaction, until it `isFull`.
 */
import type { Millis } from '../../../lib/clock.js';
import { isGlobal, isInCurrentRun } from '../../../model/service/job-runs.js';
import { getJobSize } from '../../../model/service/mode.js';
import { isAtLeast, isDesiredToRun } from '../../../model/task/state.js';
import type { Service, Task } from '../../../proto/types.js';
import type { ReconcilePlan } from '../../rules/tasks/plan.js';
import { hasTerminated, mayHaveContainer, isOnLostNode, computeNodeReturnDeadline } from '../../rules/tasks/task.js';
import type { StoreMoment } from '../../store/types.js';
import { listNumberedSlots, markForRemoval, type NumberedSlot } from './reconcile-replicated.js';
import { closeSlot, stopTask, fillSlot, computeStopDeadline, getSlotState, reconcileSlot } from './slot.js';

/** Stops the remaining tasks of earlier runs. The current run begins after that. */
export function endEarlierRuns(plan: ReconcilePlan, job: Service): void {
  for (const task of plan.view.tasks.byService(job.id))
    if (!plan.isFull && isDesiredToRun(task) && !isInCurrentRun(task, job)) stopTask(plan, task);
}

/**
 * Stops the job's tasks on removed nodes. A run can end while one of its nodes is down. If that node is then removed,
 * it never reports the end of its task.
 */
export function endTasksOfRemovedNodes(plan: ReconcilePlan, job: Service): void {
  const { tasks, nodes } = plan.view;
  for (const task of tasks.byService(job.id))
    if (!plan.isFull && isDesiredToRun(task) && task.node_id !== '' && !nodes.get(task.node_id)) stopTask(plan, task);
}

/**
 * Fills empty slots up to `max_concurrent`, stops the remaining tasks of finished slots, and removes those of slots
 * beyond `total_completions`. The argument `true` lets `reconcileSlot` replace the tasks of the active slots.
 */
export function reconcileReplicatedJob(plan: ReconcilePlan, job: Service): void {
  const { concurrent, completions } = getJobSize(job.spec);
  const active: NumberedSlot[] = [];
  const empty = new Map<number, NumberedSlot>();
  const finished = new Set<number>();
  for (const slot of listNumberedSlots(plan, job)) {
    const { slot: number } = slot.place;
    const state = number > completions ? 'surplus' : getSlotState(slot.tasks, job, plan.now);
    if (state === 'surplus') markForRemoval(plan, slot.tasks);
    else if (state === 'occupied') active.push(slot);
    else if (state === 'empty') empty.set(number, slot);
    else {
      finished.add(number);
      closeSlot(plan, slot);
    }
  }
  const kept = limitActiveSlots(plan, active, concurrent);
  const taken = new Set([...active.map(({ place }) => place.slot), ...finished]);
  let free = concurrent - active.length - countStoppingTasks(plan, job);
  for (let number = 1; free > 0 && number <= completions && !plan.isFull; number++) {
    if (taken.has(number)) continue;
    fillSlot(plan, job, empty.get(number) ?? { place: { slot: number }, tasks: [] });
    free--;
  }
  for (const slot of kept) if (!plan.isFull) reconcileSlot(plan, job, slot, true);
}

/**
 * Returns the slots to keep, and stops the tasks of the others if more are active than allowed. Prefers running slots,
 * then low numbers.
 */
function limitActiveSlots(plan: ReconcilePlan, active: readonly NumberedSlot[], concurrent: number): NumberedSlot[] {
  if (active.length <= concurrent) return [...active];
  const rankIdle = (slot: NumberedSlot): number =>
    slot.tasks.some((task) => isDesiredToRun(task) && task.status.state === 'running') ? 0 : 1;
  const ranked = active.toSorted((a, b) => rankIdle(a) - rankIdle(b) || a.place.slot - b.place.slot);
  for (const slot of ranked.slice(concurrent)) closeSlot(plan, slot);
  return ranked.slice(0, concurrent);
}

/**
 * Whether the current run is still in progress. With `withLost`, a global job's tasks on nodes that are down count too.
 */
export function isRunInProgress(moment: StoreMoment, job: Service, { withLost = false } = {}): boolean {
  const { view, now } = moment;
  if (!job.job_status) return false;
  if (isGlobal(job)) {
    const tasks = [...view.tasks.byService(job.id)].filter((task) => isInCurrentRun(task, job) && isDesiredToRun(task));
    return tasks.some((task) => !hasTerminated(task) && (withLost || !isOnLostNode(task, view)));
  }
  const { completions } = getJobSize(job.spec);
  const requiredSlots = listNumberedSlots(moment, job).filter((slot) => slot.place.slot <= completions);
  return requiredSlots.filter((slot) => getSlotState(slot.tasks, job, now) === 'finished').length < completions;
}

/**
 * Returns how many tasks of earlier runs have not stopped yet. They count against `max_concurrent`, but only for a
 * limited time.
 */
function countStoppingTasks(plan: ReconcilePlan, job: Service): number {
  const stopping = [...plan.view.tasks.byService(job.id)]
    .filter((task) => !isInCurrentRun(task, job))
    .map((task) => mayRunUntil(task, plan))
    .filter((until) => until > plan.now);
  for (const until of stopping) plan.scheduleWakeup(until);
  return stopping.length;
}

/**
 * Returns until when a task of an earlier run may still be running. A node that is down has not been told to stop the
 * task yet, so its task counts for as long as the node is expected back.
 */
function mayRunUntil(task: Task, { view, now }: StoreMoment): Millis {
  if (mayHaveContainer(task, view)) return computeStopDeadline(task, now);
  const node = view.nodes.get(task.node_id);
  const isGivenUp =
    hasTerminated(task) || !isAtLeast(task.status.state, 'assigned') || node?.spec.availability === 'drain';
  return (node && !isGivenUp && computeNodeReturnDeadline(node, now)) || now;
}

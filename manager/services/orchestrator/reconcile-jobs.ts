/**
 * Reconciles the slots of jobs. A replicated job has the slots 1 to `total_completions`, of which at most
 * `max_concurrent` are active. A global job has one slot for each eligible node. A slot is done when a task of the
 * current run has completed successfully in it, on any node and with any desired state. If its task has failed and may
 * not restart, the slot is given up, and the other slots continue.
 *
 * The desired state of a job's task is `ready` or `running`, as for any other task, and `complete` after it has
 * completed.
 */
import type { Millis } from '../../../lib/clock.js';
import { isGlobal, isOfCurrentRun } from '../../../model/service/job-runs.js';
import { jobSize } from '../../../model/service/mode.js';
import { isAtLeast, isWanted } from '../../../model/task/state.js';
import type { Service, Task } from '../../../proto/types.js';
import type { Moment, Plan } from '../../rules/tasks/plan.js';
import { hasEnded, isAlive, isLost, returnsUntil } from '../../rules/tasks/task.js';
import { slotsOf, removeAll, type NumberedSlot } from './reconcile-replicated.js';
import { closeSlot, dismiss, fillSlot, givenUpAt, slotState, tendSlot } from './slot.js';

/** Stops the remaining tasks of earlier runs. The current run begins after that. */
export function endEarlierRuns(plan: Plan, job: Service): void {
  for (const task of plan.view.tasks.byService(job.id))
    if (!plan.full && isWanted(task) && !isOfCurrentRun(task, job)) dismiss(plan, task);
}

/** A run can end while one of its nodes is down. If that node is then removed, it never reports the end of its task. */
export function endTasksOfRemovedNodes(plan: Plan, job: Service): void {
  const { tasks, nodes } = plan.view;
  for (const task of tasks.byService(job.id))
    if (!plan.full && isWanted(task) && task.node_id !== '' && !nodes.get(task.node_id)) dismiss(plan, task);
}

export function reconcileReplicatedJob(plan: Plan, job: Service): void {
  const { concurrent, completions } = jobSize(job.spec);
  const working: NumberedSlot[] = [];
  const open = new Map<number, NumberedSlot>();
  const over = new Set<number>();
  for (const slot of slotsOf(plan, job)) {
    const { slot: number } = slot.place;
    const state = number > completions ? 'surplus' : slotState(slot.tasks, job, plan.now);
    if (state === 'surplus') removeAll(plan, slot.tasks);
    else if (state === 'occupied') working.push(slot);
    else if (state === 'empty') open.set(number, slot);
    else {
      over.add(number);
      closeSlot(plan, slot);
    }
  }
  const kept = keep(plan, working, concurrent);
  const taken = new Set([...working.map(({ place }) => place.slot), ...over]);
  let free = concurrent - working.length - stillStopping(plan, job);
  for (let number = 1; free > 0 && number <= completions && !plan.full; number++) {
    if (taken.has(number)) continue;
    fillSlot(plan, job, open.get(number) ?? { place: { slot: number }, tasks: [] });
    free--;
  }
  for (const slot of kept) if (!plan.full) tendSlot(plan, job, slot, true);
}

/**
 * Returns the slots to keep, and closes the others if more are active than allowed. Prefers running slots, then low
 * numbers.
 */
function keep(plan: Plan, working: readonly NumberedSlot[], concurrent: number): NumberedSlot[] {
  if (working.length <= concurrent) return [...working];
  const idle = (slot: NumberedSlot): number =>
    slot.tasks.some((task) => isWanted(task) && task.status.state === 'running') ? 0 : 1;
  const ranked = working.toSorted((a, b) => idle(a) - idle(b) || a.place.slot - b.place.slot);
  for (const slot of ranked.slice(concurrent)) closeSlot(plan, slot);
  return ranked.slice(0, concurrent);
}

/**
 * Whether the current run is still in progress. With `withLost`, a global job's tasks on nodes that are down count too.
 */
export function isUnderWay(moment: Moment, job: Service, { withLost = false } = {}): boolean {
  const { view, now } = moment;
  if (!job.job_status) return false;
  if (isGlobal(job)) {
    const tasks = [...view.tasks.byService(job.id)].filter((task) => isOfCurrentRun(task, job) && isWanted(task));
    return tasks.some((task) => !hasEnded(task) && (withLost || !isLost(task, view)));
  }
  const { completions } = jobSize(job.spec);
  const done = slotsOf(moment, job).filter((slot) => slot.place.slot <= completions);
  return done.filter((slot) => slotState(slot.tasks, job, now) === 'finished').length < completions;
}

/**
 * Returns how many tasks of earlier runs have not stopped yet. They count against `max_concurrent`, but only for a
 * limited time.
 */
function stillStopping(plan: Plan, job: Service): number {
  const stopping = [...plan.view.tasks.byService(job.id)]
    .filter((task) => !isOfCurrentRun(task, job))
    .map((task) => atWorkUntil(task, plan))
    .filter((until) => until > plan.now);
  for (const until of stopping) plan.wake(until);
  return stopping.length;
}

/**
 * Returns until when a task of an earlier run may still be running. A node that is down has not received the stop order
 * yet.
 */
function atWorkUntil(task: Task, { view, now }: Moment): Millis {
  if (isAlive(task, view)) return givenUpAt(task, now);
  const node = view.nodes.get(task.node_id);
  const isGivenUp = hasEnded(task) || !isAtLeast(task.status.state, 'assigned') || node?.spec.availability === 'drain';
  return (node && !isGivenUp && returnsUntil(node, now)) || now;
}

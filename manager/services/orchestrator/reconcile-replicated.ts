import { groupBy } from '../../../lib/group-by.js';
import { taskReason } from '../../../model/reasons.js';
import { runsReady } from '../../../model/task/readiness.js';
import { isWanted } from '../../../model/task/state.js';
import type { Service, Task } from '../../../proto/types.js';
import type { Moment, Plan, Slot } from '../../rules/tasks/plan.js';
import { isInPod } from '../../rules/tasks/pods.js';
import { endedByItself, endedWithService, isLost } from '../../rules/tasks/task.js';
import { lastWithData } from '../../rules/volumes/data-node.js';
import { rankByData } from '../../rules/volumes/slot-volumes.js';
import { fillSlot, slotState, tendSlot } from './slot.js';

/** Keeps as many slots (replica numbers) active as the service has replicas. Returns the slots that are kept. */
export function reconcileReplicated(plan: Plan, service: Service, replicas: number): Slot[] {
  const working: NumberedSlot[] = [];
  const empty = new Map<number, NumberedSlot>();
  // The services of a pod (a shared network namespace) pair their tasks by slot, so they all keep the lowest numbers.
  const highest = isInPod(service, plan.view) ? replicas : Infinity;
  for (const slot of slotsOf(plan, service)) {
    if (slot.place.slot > highest) vacate(plan, service, slot);
    else if (slotState(slot.tasks, service, plan.now) === 'empty') empty.set(slot.place.slot, slot);
    else working.push(slot);
  }
  const kept = working.length > replicas ? scaleDown(plan, service, working, replicas) : working;
  scaleUp(plan, service, replicas, working, empty);
  for (const slot of empty.values()) vacate(plan, service, slot);
  for (const slot of kept) if (!plan.full) tendSlot(plan, service, slot, true);
  return kept;
}

/** A slot with a number, of a replicated service or job. */
export interface NumberedSlot extends Slot {
  place: { slot: number };
}

/** Returns the slots that have tasks, by number. Canaries and tasks that are prepared ahead are left out. */
export function slotsOf({ view }: Moment, service: Service): NumberedSlot[] {
  const tasks = [...view.tasks.byService(service.id)].filter((task) => !task.canary && !task.prepared_ahead);
  const groups = groupBy(tasks, (task) => task.slot);
  return [...groups].map(([slot, tasks]) => ({ place: { slot }, tasks })).sort((a, b) => a.place.slot - b.place.slot);
}

/**
 * Fills new slots: first the slots that were active when the service was stopped, since they may have data, and then
 * the lowest free numbers. A number that was used before keeps its history.
 */
function scaleUp(
  plan: Plan,
  service: Service,
  replicas: number,
  working: readonly NumberedSlot[],
  empty: Map<number, NumberedSlot>,
): void {
  const taken = new Set(working.map((slot) => slot.place.slot));
  const hasRoom = (): boolean => taken.size < replicas && !plan.full;
  const fill = (number: number): void => {
    fillSlot(plan, service, empty.get(number) ?? { place: { slot: number }, tasks: [] });
    empty.delete(number);
    taken.add(number);
  };
  for (const [number, { tasks }] of empty) if (hasRoom() && endedWithService(tasks.at(-1))) fill(number);
  for (let number = 1; hasRoom(); number++) if (!taken.has(number)) fill(number);
}

/**
 * Removes surplus slots, and returns the others. Prefers to keep slots with data, then running slots, then an even
 * spread over the nodes, then the lowest numbers: the first task of a stateful service is often its primary (as in
 * swarmkit).
 */
function scaleDown(plan: Plan, service: Service, working: readonly NumberedSlot[], replicas: number): NumberedSlot[] {
  const isRunning = ({ tasks }: Slot): boolean =>
    tasks.some((task) => isWanted(task) && runsReady(task) && !isLost(task, plan.view));
  const copies = new Map<string, number>();
  const ranked = [...working.filter(isRunning), ...working.filter((slot) => !isRunning(slot))].map((slot) => {
    const node = slot.tasks.find(isWanted)?.node_id ?? '';
    const copy = node === '' ? Infinity : (copies.get(node) ?? 0) + 1;
    copies.set(node, copy);
    return {
      slot,
      copy,
      idle: isRunning(slot) ? 0 : 1,
      data: rankByData(slot.place.slot, slot.tasks, service, plan.view),
    };
  });
  ranked.sort(
    (a, b) =>
      compare(a.data, b.data) || a.idle - b.idle || compare(a.copy, b.copy) || a.slot.place.slot - b.slot.place.slot,
  );
  for (const { slot } of ranked.slice(replicas)) vacate(plan, service, slot);
  const kept = ranked.slice(0, replicas).map(({ slot }) => slot);
  return kept.sort((a, b) => a.place.slot - b.place.slot);
}

const compare = (a: number, b: number): number => (a === b ? 0 : a < b ? -1 : 1); // Infinity - Infinity is NaN

function vacate(plan: Plan, service: Service, { place, tasks }: NumberedSlot): void {
  const canaries = [...plan.view.tasks.bySlot(service.id, place.slot)].filter((task) => task.canary);
  removeAll(plan, canaries);
  clearSlot(plan, service, tasks);
}

/**
 * Removes the tasks of a slot, except the task that shows where the slot's data is, since the service may be scaled up
 * again. Two kinds of task are never kept: one that exited on its own, which would mean that the slot has finished, and
 * one that was stopped first, which would mean that its successor is about to start.
 */
export function clearSlot(plan: Plan, service: Service, tasks: readonly Task[]): void {
  const last = lastWithData(tasks, service);
  const tells = (task: Task): boolean => !endedByItself(task) && taskReason(task.status) !== 'stopped_first';
  const kept = last && last.desired_state !== 'remove' && tells(last) ? last : undefined;
  removeAll(
    plan,
    tasks.filter((task) => task !== kept),
  );
  if (kept && isWanted(kept) && !plan.full) plan.desire(kept, 'shutdown');
}

/** Sets the desired state of the tasks to `remove`. The task reaper deletes each one after its node has stopped it. */
export function removeAll(plan: Plan, tasks: Iterable<Task>): void {
  for (const task of tasks) if (task.desired_state !== 'remove' && !plan.full) plan.desire(task, 'remove');
}

import { getTaskReason } from '../../../model/reasons.js';
import { isRunningAndReady } from '../../../model/task/readiness.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import { hasOnlyCopiedVolumes } from '../../../model/volume/binding.js';
import type { Service, Task } from '../../../proto/types.js';
import type { ReconcilePlan, TaskSlot } from '../../rules/tasks/plan.js';
import { isInPod } from '../../rules/tasks/pods.js';
import { exitedOnItsOwn, wasStoppedWithService, isOnLostNode } from '../../rules/tasks/task.js';
import { findLastTaskWithData } from '../../rules/volumes/data-node.js';
import { rankSlotByData } from '../../rules/volumes/slot-volumes.js';
import type { StoreMoment } from '../../store/types.js';
import { fillSlot, getSlotState, reconcileSlot } from './slot.js';

/**
 * Keeps as many slots active as the service has replicas. Returns the slots that are kept. `plan` collects the writes
 * of one transaction, until it `isFull`. The `true` lets `reconcileSlot` replace a slot's tasks.
 */
export function reconcileReplicated(plan: ReconcilePlan, service: Service, replicas: number): TaskSlot[] {
  const active: NumberedSlot[] = [];
  const empty = new Map<number, NumberedSlot>();
  // The services of a pod (a shared network namespace) pair their tasks by slot, so they all keep the lowest numbers.
  const highestSlot = isInPod(service, plan.view) ? replicas : Infinity;
  for (const slot of listNumberedSlots(plan, service)) {
    if (slot.place.slot > highestSlot) removeSlot(plan, service, slot);
    else if (getSlotState(slot.tasks, service, plan.now) === 'empty') empty.set(slot.place.slot, slot);
    else active.push(slot);
  }
  const kept = active.length > replicas ? scaleDown(plan, service, active, replicas) : active;
  scaleUp(plan, service, replicas, active, empty);
  for (const slot of empty.values()) removeSlot(plan, service, slot);
  plan.visitUntilFull(kept, (slot) => reconcileSlot(plan, service, slot, true));
  return kept;
}

/** More than one plan holds, so that a forecast can go on with the rest. */
const NEW_SLOTS_MAX = 2_000;

/** A slot of a replicated service or job, with its tasks. `place.slot` is the slot's number. */
export interface NumberedSlot extends TaskSlot {
  place: { slot: number };
}

/**
 * Returns the slots that have tasks, sorted by number. Two kinds of tasks are omitted: canaries, and tasks that an
 * update has created before their slot's turn (`prepared_ahead`).
 */
export function listNumberedSlots({ view }: StoreMoment, service: Service): NumberedSlot[] {
  const tasks = [...view.tasks.byService(service.id)].filter((task) => !task.canary && !task.prepared_ahead);
  const groups = Map.groupBy(tasks, (task) => task.slot);
  return [...groups].map(([slot, tasks]) => ({ place: { slot }, tasks })).sort((a, b) => a.place.slot - b.place.slot);
}

/**
 * Fills new slots: first the slots that were active when the service was stopped, since they may have data, and then
 * the lowest free numbers. A number that was used before keeps its history.
 */
function scaleUp(
  plan: ReconcilePlan,
  service: Service,
  replicas: number,
  active: readonly NumberedSlot[],
  empty: Map<number, NumberedSlot>,
): void {
  const taken = new Set(active.map((slot) => slot.place.slot));
  const numbers = new Set<number>();
  const needsMore = (): boolean => taken.size + numbers.size < replicas && numbers.size < NEW_SLOTS_MAX;
  for (const [number, { tasks }] of empty) if (needsMore() && wasStoppedWithService(tasks.at(-1))) numbers.add(number);
  for (let number = 1; needsMore(); number++) if (!taken.has(number)) numbers.add(number);
  plan.visitUntilFull([...numbers], (number) => {
    fillSlot(plan, service, empty.get(number) ?? { place: { slot: number }, tasks: [] });
    empty.delete(number);
  });
}

/**
 * Removes surplus slots, and returns the others. Prefers to keep slots with data in local volumes, then running slots,
 * then an even spread over the nodes, then the lowest numbers: the first task of a stateful service is often its
 * primary (as in swarmkit).
 */
function scaleDown(
  plan: ReconcilePlan,
  service: Service,
  active: readonly NumberedSlot[],
  replicas: number,
): NumberedSlot[] {
  const isRunning = ({ tasks }: TaskSlot): boolean =>
    tasks.some((task) => isDesiredToRun(task) && isRunningAndReady(task) && !isOnLostNode(task, plan.view));
  const countByNode = new Map<string, number>();
  const ranked = [...active.filter(isRunning), ...active.filter((slot) => !isRunning(slot))].map((slot) => {
    const task = slot.tasks.find(isDesiredToRun);
    const node = task?.node_id ?? '';
    const positionOnNode = node === '' ? Infinity : (countByNode.get(node) ?? 0) + 1;
    countByNode.set(node, positionOnNode);
    // One replica is enough to keep a node's copy in use.
    const isRedundant = task !== undefined && node !== '' && positionOnNode > 1 && hasOnlyCopiedVolumes(task, service);
    return {
      slot,
      copy: positionOnNode,
      idle: isRunning(slot) ? 0 : 1,
      data: isRedundant ? Infinity : rankSlotByData(slot.place.slot, slot.tasks, service, plan.view),
    };
  });
  ranked.sort(
    (a, b) =>
      compare(a.data, b.data) || a.idle - b.idle || compare(a.copy, b.copy) || a.slot.place.slot - b.slot.place.slot,
  );
  for (const { slot } of ranked.slice(replicas)) removeSlot(plan, service, slot);
  const kept = ranked.slice(0, replicas).map(({ slot }) => slot);
  return kept.sort((a, b) => a.place.slot - b.place.slot);
}

const compare = (a: number, b: number): number => (a === b ? 0 : a < b ? -1 : 1); // Infinity - Infinity is NaN

function removeSlot(plan: ReconcilePlan, service: Service, { place, tasks }: NumberedSlot): void {
  const canaries = [...plan.view.tasks.bySlot(service.id, place.slot)].filter((task) => task.canary);
  markForRemoval(plan, canaries);
  clearSlot(plan, service, tasks);
}

/**
 * Removes the tasks of a slot, but keeps the last one that had local data: it records the node with that data, in case
 * the service is scaled up again. That task is removed too if the orchestrator would later draw a wrong conclusion from
 * it. A task that exited on its own would suggest that the slot has finished. A task that was stopped to make room for
 * its successor (`stopped_first`) would suggest that a successor is about to start.
 */
export function clearSlot(plan: ReconcilePlan, service: Service, tasks: readonly Task[]): void {
  const last = findLastTaskWithData(tasks, service);
  const isSafeToKeep = (task: Task): boolean => !exitedOnItsOwn(task) && getTaskReason(task.status) !== 'stopped_first';
  const kept = last && last.desired_state !== 'remove' && isSafeToKeep(last) ? last : undefined;
  markForRemoval(
    plan,
    tasks.filter((task) => task !== kept),
  );
  if (kept && isDesiredToRun(kept) && !plan.isFull) plan.setDesiredState(kept, 'shutdown');
}

/** Sets the desired state of the tasks to `remove`. The task reaper deletes each one after its node has stopped it. */
export function markForRemoval(plan: ReconcilePlan, tasks: Iterable<Task>): void {
  for (const task of tasks) if (task.desired_state !== 'remove' && !plan.isFull) plan.setDesiredState(task, 'remove');
}

/**
 * Predicts which tasks of a service are stopped and created after a change of its specification, by the orchestrator's
 * rules. Used to preview a deploy or an update. The generators yield so that the caller can pause them.
 */
import { must } from '../../../lib/assert.js';
import type { Millis } from '../../../lib/clock.js';
import { mapInSteps, type PausableWork } from '../../../lib/slices.js';
import { isSchedulableOrSuspect } from '../../../model/node/schedulable.js';
import { getJobSize, getServiceMode } from '../../../model/service/mode.js';
import { fitsPlacement } from '../../../model/service/placement.js';
import type { Service, Task } from '../../../proto/types.js';
import { isTaskOutdated, isOnLostNode, createTask } from '../../rules/tasks/task.js';
import { findSlotDataNode } from '../../rules/volumes/data-node.js';
import type { StoreView } from '../../store/types.js';
import { getSlotState } from '../orchestrator/slot.js';
import { isLive } from './forecast.js';

export interface PredictedTaskChanges {
  /** Running or starting tasks that are replaced. */
  restarted: Task[];
  /** Running or starting tasks without a successor. */
  stopped: Task[];
  /** All tasks that free their resources. */
  leaving: Task[];
  /** New tasks that need a node as soon as the change is made. */
  added: Task[];
  /** The number of all tasks that the change creates. For a job, this can be more than run at once. */
  created: number;
  /**
   * The number of further tasks that need a node at once, but exceed the limit for `coming`, and so are not simulated.
   */
  untried?: number;
}

/**
 * `service` is the service as it would be stored. `newTasksMax` limits how many additional replicas `coming` may have.
 */
export function* predictTaskChanges(
  service: Service,
  view: StoreView,
  now: Millis,
  newTasksMax: number,
): PausableWork<PredictedTaskChanges> {
  const isScheduledForLater = service.spec.schedule !== '' && !service.job_status;
  if (isScheduledForLater || service.stopped) return { restarted: [], stopped: [], leaving: [], added: [], created: 0 };
  switch (getServiceMode(service.spec)) {
    case 'replicated':
      return yield* predictForReplicas(service, view, now, newTasksMax);
    case 'global':
      return yield* predictForNodes(service, view, now, (task) => isTaskOutdated(task, service, view));
    case 'replicated_job':
      return yield* predictForReplicatedJob(service, view, now, newTasksMax);
    case 'global_job':
      return yield* predictForNodes(
        service,
        view,
        now,
        (task) => task.job_iteration?.index !== getJobIteration(service),
      );
  }
}

function* predictForReplicas(
  service: Service,
  view: StoreView,
  now: Millis,
  newTasksMax: number,
): PausableWork<PredictedTaskChanges> {
  const replicas = must(service.spec.mode.replicated, 'the mode').replicas;
  const slots = [...Map.groupBy(view.tasks.byService(service.id), (task) => task.slot)].map(([slot, tasks]) => ({
    place: { slot },
    tasks,
    live: tasks.filter(isLive),
  }));
  // As in the orchestrator, scaling down keeps running tasks before others, and low slot numbers before high ones. A
  // slot is 'empty' if it needs a new task.
  const active = slots
    .filter((slot) => getSlotState(slot.tasks, service, now) !== 'empty')
    .sort(
      (a, b) =>
        Number(hasRunningTask(b.live, view)) - Number(hasRunningTask(a.live, view)) || a.place.slot - b.place.slot,
    );
  const kept = active.slice(0, replicas);
  const stopped = active.slice(replicas).flatMap(({ live }) => live);
  const restarted = kept
    .filter(({ live }) => live.length > 0 && live.every((task) => isTaskOutdated(task, service, view)))
    .map(({ live }) => must(live.at(-1), 'a live task'));
  const leaving = kept.flatMap(({ live }) => live.filter((task) => isTaskOutdated(task, service, view)));
  const taken = new Set(kept.map(({ place }) => place.slot));
  const numbers = restarted.map((task) => task.slot);
  const simulatedCount = Math.min(replicas, taken.size + newTasksMax);
  for (let number = 1; taken.size < simulatedCount; number++) {
    if (taken.has(number)) continue;
    taken.add(number);
    numbers.push(number);
  }
  const tasksBySlot = new Map(slots.map(({ place, tasks }) => [place.slot, tasks]));
  const added = yield* mapInSteps(numbers.entries(), ([index, slot]) =>
    createPreviewTask(service, view, now, index, { slot }, tasksBySlot.get(slot)),
  );
  const untried = replicas - simulatedCount;
  return { restarted, stopped, leaving: [...leaving, ...stopped], added, created: added.length + untried, untried };
}

/**
 * Predicts one task for each eligible node. `isOld` tells whether a task has another specification, or belongs to
 * another execution of the job.
 */
function* predictForNodes(
  service: Service,
  view: StoreView,
  now: Millis,
  isOld: (task: Task) => boolean,
): PausableWork<PredictedTaskChanges> {
  const byNode = Map.groupBy(view.tasks.byService(service.id), (task) => task.node_id);
  const result: PredictedTaskChanges = { restarted: [], stopped: [], leaving: [], added: [], created: 0 };
  const isJob = getServiceMode(service.spec) === 'global_job';
  for (const node of [...view.nodes.values()]) {
    yield;
    const tasks = byNode.get(node.id) ?? [];
    if (node.spec.availability === 'drain' || !fitsPlacement(node, service)) continue;
    if (node.status.state === 'down' && isJob) continue;
    byNode.delete(node.id);
    if (!isSchedulableOrSuspect(node)) continue;
    const live = tasks.filter(isLive);
    if (live.some((task) => !isOld(task))) continue;
    if (live.length === 0 && !isJob && getSlotState(tasks, service, now) !== 'empty') continue;
    if (live.length === 0 && isJob && tasks.some((task) => !isOld(task))) continue;
    result.restarted.push(...live.slice(-1));
    result.leaving.push(...live);
    result.added.push(createPreviewTask(service, view, now, result.added.length, { node_id: node.id }));
  }
  result.stopped = [...byNode.values()].flat().filter(isLive);
  result.leaving.push(...result.stopped);
  result.created = result.added.length;
  return result;
}

function* predictForReplicatedJob(
  service: Service,
  view: StoreView,
  now: Millis,
  newTasksMax: number,
): PausableWork<PredictedTaskChanges> {
  const { concurrent, completions: total } = getJobSize(service.spec);
  const tasks = [...view.tasks.byService(service.id)];
  // An execution of the job that is in progress continues unchanged.
  if (tasks.some((task) => task.job_iteration?.index === getJobIteration(service))) {
    return { restarted: [], stopped: [], leaving: [], added: [], created: 0 };
  }
  const initialCount = Math.min(concurrent, total);
  const leaving = tasks.filter(isLive);
  const indexes = Array<undefined>(Math.min(initialCount, newTasksMax)).keys();
  const added = yield* mapInSteps(indexes, (index) =>
    createPreviewTask(service, view, now, index, { slot: index + 1 }),
  );
  const untried = initialCount - added.length;
  return {
    restarted: leaving.slice(0, total),
    stopped: leaving.slice(total),
    leaving,
    added,
    created: total,
    untried,
  };
}

const getJobIteration = (service: Service): number | undefined => service.job_status?.job_iteration?.index;
const hasRunningTask = (tasks: readonly Task[], view: StoreView): boolean =>
  tasks.some((task) => task.status.state === 'running' && !isOnLostNode(task, view));

/** Creates a task as the orchestrator would, in the state `pending`. */
function createPreviewTask(
  service: Service,
  view: StoreView,
  now: Millis,
  index: number,
  place: { slot?: number; node_id?: string },
  slotTasks: readonly Task[] = [],
): Task {
  const newId = (): string => `${service.id}-preview-${index + 1}`;
  const task = createTask({ view, now, newId }, service, place, {
    desired_state: 'running',
    data_node_id: findSlotDataNode(slotTasks, service, view),
  });
  return { ...task, status: { ...task.status, state: 'pending' } };
}

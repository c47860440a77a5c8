/**
 * Predicts which tasks of a service are stopped and created after a change, by the orchestrator's rules. Used for
 * previews.
 */
import { must } from '../../../lib/assert.js';
import type { Millis } from '../../../lib/clock.js';
import { groupBy } from '../../../lib/group-by.js';
import { mapInSteps, type Steps } from '../../../lib/slices.js';
import { jobSize, modeOf } from '../../../model/service/mode.js';
import { fitsPlacement } from '../../../model/service/placement.js';
import { isWanted } from '../../../model/task/state.js';
import type { Service, Task } from '../../../proto/types.js';
import { hasEnded, isDirty, isLost, newTask } from '../../rules/tasks/task.js';
import { dataNodeOf } from '../../rules/volumes/data-node.js';
import type { StoreView } from '../../store/types.js';
import { slotState } from '../orchestrator/slot.js';

export interface Succession {
  /** Running or starting tasks that are replaced. */
  restarted: Task[];
  /** Running or starting tasks without a successor. */
  stopped: Task[];
  /** All tasks that free their resources. */
  leaving: Task[];
  /** New tasks that need a node as soon as the change is made. */
  coming: Task[];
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
export function* successionOf(service: Service, view: StoreView, now: Millis, most: number): Steps<Succession> {
  const isForLater = service.spec.schedule !== '' && !service.job_status;
  if (isForLater || service.stopped) return { restarted: [], stopped: [], leaving: [], coming: [], created: 0 };
  switch (modeOf(service.spec)) {
    case 'replicated':
      return yield* ofReplicas(service, view, now, most);
    case 'global':
      return yield* ofNodes(service, view, now, (task) => isDirty(task, service, view));
    case 'replicated_job':
      return yield* ofReplicatedJob(service, view, now, most);
    case 'global_job':
      return yield* ofNodes(service, view, now, (task) => task.job_iteration?.index !== iterationOf(service));
  }
}

function* ofReplicas(service: Service, view: StoreView, now: Millis, most: number): Steps<Succession> {
  const replicas = must(service.spec.mode.replicated, 'the mode').replicas;
  const slots = [...groupBy(view.tasks.byService(service.id), (task) => task.slot)].map(([slot, tasks]) => ({
    place: { slot },
    tasks,
    live: tasks.filter(isLive),
  }));
  // As in the orchestrator, scaling down keeps running tasks before others, and low slot numbers before high ones.
  const working = slots
    .filter((slot) => slotState(slot.tasks, service, now) !== 'empty')
    .sort((a, b) => Number(runs(b.live, view)) - Number(runs(a.live, view)) || a.place.slot - b.place.slot);
  const kept = working.slice(0, replicas);
  const stopped = working.slice(replicas).flatMap(({ live }) => live);
  const restarted = kept
    .filter(({ live }) => live.length > 0 && live.every((task) => isDirty(task, service, view)))
    .map(({ live }) => must(live.at(-1), 'a live task'));
  const leaving = kept.flatMap(({ live }) => live.filter((task) => isDirty(task, service, view)));
  const taken = new Set(kept.map(({ place }) => place.slot));
  const numbers = restarted.map((task) => task.slot);
  const tried = Math.min(replicas, taken.size + most);
  for (let number = 1; taken.size < tried; number++) {
    if (taken.has(number)) continue;
    taken.add(number);
    numbers.push(number);
  }
  const tasksOf = new Map(slots.map(({ place, tasks }) => [place.slot, tasks]));
  const coming = yield* mapInSteps(numbers.entries(), ([at, slot]) =>
    arriving(service, view, now, at, { slot }, tasksOf.get(slot)),
  );
  const untried = replicas - tried;
  return { restarted, stopped, leaving: [...leaving, ...stopped], coming, created: coming.length + untried, untried };
}

/**
 * Predicts one task for each eligible node. `isOld` tells whether a task has another specification, or belongs to
 * another run of the job.
 */
function* ofNodes(service: Service, view: StoreView, now: Millis, isOld: (task: Task) => boolean): Steps<Succession> {
  const byNode = groupBy(view.tasks.byService(service.id), (task) => task.node_id);
  const result: Succession = { restarted: [], stopped: [], leaving: [], coming: [], created: 0 };
  const isJob = modeOf(service.spec) === 'global_job';
  for (const node of [...view.nodes.values()]) {
    yield;
    const tasks = byNode.get(node.id) ?? [];
    if (node.spec.availability === 'drain' || !fitsPlacement(node, service)) continue;
    if (node.status.state === 'down' && isJob) continue;
    byNode.delete(node.id);
    if (node.spec.availability !== 'active' || node.status.state !== 'ready') continue;
    const live = tasks.filter(isLive);
    if (live.some((task) => !isOld(task))) continue;
    if (live.length === 0 && !isJob && slotState(tasks, service, now) !== 'empty') continue;
    if (live.length === 0 && isJob && tasks.some((task) => !isOld(task))) continue;
    result.restarted.push(...live.slice(-1));
    result.leaving.push(...live);
    result.coming.push(arriving(service, view, now, result.coming.length, { node_id: node.id }));
  }
  result.stopped = [...byNode.values()].flat().filter(isLive);
  result.leaving.push(...result.stopped);
  result.created = result.coming.length;
  return result;
}

function* ofReplicatedJob(service: Service, view: StoreView, now: Millis, most: number): Steps<Succession> {
  const { concurrent, completions: total } = jobSize(service.spec);
  const tasks = [...view.tasks.byService(service.id)];
  // A run that is in progress continues unchanged.
  if (tasks.some((task) => task.job_iteration?.index === iterationOf(service))) {
    return { restarted: [], stopped: [], leaving: [], coming: [], created: 0 };
  }
  const first = Math.min(concurrent, total);
  const leaving = tasks.filter(isLive);
  const tried = Array<undefined>(Math.min(first, most)).keys();
  const coming = yield* mapInSteps(tried, (at) => arriving(service, view, now, at, { slot: at + 1 }));
  const untried = first - coming.length;
  return {
    restarted: leaving.slice(0, total),
    stopped: leaving.slice(total),
    leaving,
    coming,
    created: total,
    untried,
  };
}

const iterationOf = (service: Service): number | undefined => service.job_status?.job_iteration?.index;
export const isLive = (task: Task): boolean => isWanted(task) && !hasEnded(task) && !task.prepared_ahead;
const runs = (tasks: readonly Task[], view: StoreView): boolean =>
  tasks.some((task) => task.status.state === 'running' && !isLost(task, view));

/** Creates a task as the orchestrator would, in the state `pending`. */
export function arriving(
  service: Service,
  view: StoreView,
  now: Millis,
  at: number,
  place: { slot?: number; node_id?: string },
  before: readonly Task[] = [],
): Task {
  const newId = (): string => `${service.id}-preview-${at + 1}`;
  const task = newTask({ view, now, newId }, service, place, {
    desired_state: 'running',
    data_node_id: dataNodeOf(before, service, view),
  });
  return { ...task, status: { ...task.status, state: 'pending' } };
}

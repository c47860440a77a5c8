/**
 * Decides which task objects can be deleted. Each slot keeps a limited history of terminated tasks, and the tasks that
 * later decisions need.
 */
import { keepsStableVersion } from '../../../model/service/canary.js';
import { isCompletedInCurrentRun, isJobService } from '../../../model/service/job-runs.js';
import { isAtLeast, isDesiredToRun } from '../../../model/task/state.js';
import type { Service, Task } from '../../../proto/types.js';
import { findStoppedPredecessor } from '../../rules/disruption/planned-gap.js';
import { countsAsRestartAttempt } from '../../rules/tasks/restart.js';
import { exitedOnItsOwn, hasTerminated, listSlotTasks } from '../../rules/tasks/task.js';
import { findVolumesOfRemovedSlot, listVolumeHolders } from '../../rules/tasks/anonymous-volumes.js';
import type { StoreView } from '../../store/types.js';
import { findUpdateEvidence } from './update-evidence.js';
import { findMoveOrigin } from './move-back.js';

// Docker reference, "docker swarm init": --task-history-limit.
const HISTORY_LIMIT_DEFAULT = 5;

/** A slot of a replicated service or job, or a node of a global one (then `slot` is 0). */
export interface SlotRef {
  service_id: string;
  slot: number;
  node_id: string;
}

export function toSlotRef(task: Task): SlotRef {
  const { service_id, slot, node_id } = task;
  return { service_id, slot, node_id: slot === 0 ? node_id : '' };
}

export const toSlotKey = ({ service_id, slot, node_id }: SlotRef): string => `${service_id}/${slot}/${node_id}`;

/**
 * Returns the tasks of a slot to delete. A rolling update may create a slot's next task before it is that slot's turn
 * (`prepared_ahead`). Such tasks do not count as history.
 */
export function findTasksToReap(view: StoreView, ref: SlotRef): Task[] {
  const all = listSlotTasks(view, ref);
  const service = view.services.get(ref.service_id);
  // The orchestrator must record these volumes first. It changes their tasks, so that the slot is examined again.
  if (!service && findVolumesOfRemovedSlot(view, all).size > 0) return [];
  const disposable = all.filter((task) => isDisposable(task, view));
  const tasks = all.filter((task) => !task.prepared_ahead);
  const remaining = tasks.filter((task) => !disposable.includes(task));
  const surplus = remaining.length - getHistoryLimit(view);
  if (surplus <= 0) return disposable;
  const needed = new Set(service ? listNeededTasks(service, tasks, remaining, view) : []);
  const isNeeded = (task: Task): boolean => provesJobCompletion(task, view) || needed.has(task);
  // The newest task shows whether the slot has finished its work, so it is kept whatever the limit is.
  const history = remaining
    .slice(0, -1)
    .filter((task) => !isDesiredToRun(task) && hasNoContainer(task) && !isNeeded(task));
  return [...disposable, ...history.slice(0, surplus)];
}

/**
 * Returns the tasks that later decisions about restarts, updates and moves need. Those decisions look separately at a
 * slot's canaries and at its other tasks. These two groups are the slot's "sides". The "update evidence" is the old
 * tasks from which a rolling update judges whether the new version works. `keepsStableVersion` means that the new
 * version has only run as a canary so far.
 */
function listNeededTasks(
  service: Service,
  tasks: readonly Task[],
  remaining: readonly Task[],
  view: StoreView,
): Task[] {
  const listNeededOnSide = (canary: boolean): Task[] => {
    const newest = remaining.findLast((task) => task.canary === canary);
    if (!newest) return [];
    return [
      newest,
      ...listCountedAttempts(filterSameSide(newest, remaining), service),
      ...findUpdateEvidence(filterSameSide(newest, tasks), service, view),
    ];
  };
  /** The task that was stopped for a move to another node. It is needed to move back if that fails. */
  const origin = findMoveOrigin(remaining, service, view);
  const isDependency = [...view.services.byDependency(service.spec.name)].length > 0;
  const predecessor = isDependency ? findStoppedPredecessor(remaining, service, view) : undefined;
  return [
    ...listVolumeHolders(view, service.spec, tasks),
    ...listNeededOnSide(false),
    ...(keepsStableVersion(service) ? listNeededOnSide(true) : []),
    ...[origin, predecessor].filter((task) => task !== undefined),
  ];
}

/**
 * Returns the tasks on the same side as `task`: the slot's canaries if it is a canary, and otherwise the other tasks.
 */
export const filterSameSide = (task: Task, tasks: readonly Task[]): Task[] =>
  tasks.filter(({ canary }) => canary === task.canary);

/**
 * Whether the task is not even kept as history, because its slot was removed, or because its node was removed and its
 * container is gone with it.
 */
function isDisposable(task: Task, view: StoreView): boolean {
  const nodeGone = task.node_id !== '' && !view.nodes.get(task.node_id);
  if (task.desired_state === 'remove') return hasNoContainer(task) || nodeGone;
  if (isDesiredToRun(task) || !nodeGone || provesJobCompletion(task, view)) return false;
  // In a numbered slot, keep a task that exited on its own: it may be the reason why the slot must get no new task on
  // another node.
  return task.slot === 0 || !exitedOnItsOwn(task);
}

/** Whether the task proves that its slot of a job is done. Without this task, the job would repeat the work. */
function provesJobCompletion(task: Task, view: StoreView): boolean {
  const job = view.services.get(task.service_id);
  return job !== undefined && isJobService(job) && task.slot !== 0 && isCompletedInCurrentRun(task, job);
}

/** Whether the task has terminated, or was never sent to a node. */
function hasNoContainer(task: Task): boolean {
  return hasTerminated(task) || !isAtLeast(task.status.state, 'assigned');
}

/** Returns how many tasks a slot keeps, including the current one. */
function getHistoryLimit(view: StoreView): number {
  const limit = view.cluster()?.spec.task_history_retention_limit ?? HISTORY_LIMIT_DEFAULT;
  return limit < 0 ? Infinity : limit;
}

/**
 * Returns the earlier attempts that the restart policy counts if the newest task fails too (see restart.ts). The slot
 * may also have an older task that is still running.
 */
function listCountedAttempts(tasks: readonly Task[], { spec }: Service): Task[] {
  const attempts = spec.task_template.restart_policy?.max_attempts ?? 0;
  return attempts > 0 ? tasks.slice(0, -1).filter(countsAsRestartAttempt).slice(-attempts) : [];
}

/**
 * Decides which task objects can be deleted. Each slot keeps a limited history of terminated tasks, and the tasks that
 * later decisions need.
 */
import { keepsStable } from '../../../model/service/canary.js';
import { isCompletion, isJob } from '../../../model/service/job-runs.js';
import { isAtLeast, isWanted } from '../../../model/task/state.js';
import type { Service, Task } from '../../../proto/types.js';
import { isAttempt } from '../../rules/tasks/restart.js';
import { endedByItself, hasEnded, tasksOfSlot } from '../../rules/tasks/task.js';
import type { StoreView } from '../../store/types.js';
import { evidenceOf } from './evidence.js';
import { originOf } from './move-back.js';

// Docker reference, "docker swarm init": --task-history-limit.
const HISTORY_DEFAULT = 5;

/** A slot of a replicated service or job, or a node of a global one (then `slot` is 0). */
export interface SlotRef {
  service_id: string;
  slot: number;
  node_id: string;
}

export function slotRef(task: Task): SlotRef {
  const { service_id, slot, node_id } = task;
  return { service_id, slot, node_id: slot === 0 ? node_id : '' };
}

export const slotKey = ({ service_id, slot, node_id }: SlotRef): string => `${service_id}/${slot}/${node_id}`;

/** Returns the tasks of a slot to delete. */
export function reap(view: StoreView, ref: SlotRef): Task[] {
  const all = tasksOfSlot(view, ref);
  const dead = all.filter((task) => isDead(task, view));
  const tasks = all.filter((task) => !task.prepared_ahead);
  const rest = tasks.filter((task) => !dead.includes(task));
  const surplus = rest.length - historyLimit(view);
  if (surplus <= 0) return dead;
  const service = view.services.get(ref.service_id);
  const evidence = new Set(service ? neededBy(service, tasks, rest, view) : []);
  const isNeeded = (task: Task): boolean => isProof(task, view) || evidence.has(task);
  // The newest task shows whether the slot has finished its work, so it is kept whatever the limit is.
  const history = rest.slice(0, -1).filter((task) => !isWanted(task) && isOver(task) && !isNeeded(task));
  return [...dead, ...history.slice(0, surplus)];
}

/**
 * Returns the tasks that later decisions need. Those decisions treat a slot's canaries and its other tasks as separate
 * sides.
 */
function neededBy(service: Service, tasks: readonly Task[], rest: readonly Task[], view: StoreView): Task[] {
  const ofSide = (canary: boolean): Task[] => {
    const newest = rest.findLast((task) => task.canary === canary);
    if (!newest) return [];
    return [newest, ...attemptsOf(sideOf(newest, rest), service), ...evidenceOf(sideOf(newest, tasks), service, view)];
  };
  const origin = originOf(rest, service, view);
  return [...ofSide(false), ...(keepsStable(service) ? ofSide(true) : []), ...(origin ? [origin] : [])];
}

/**
 * Returns the tasks on the same side as `task`: the slot's canaries if it is a canary, and otherwise the other tasks.
 */
export const sideOf = (task: Task, tasks: readonly Task[]): Task[] =>
  tasks.filter(({ canary }) => canary === task.canary);

/** Whether the task is not even kept as history: its slot was removed, or its node was, together with the container. */
function isDead(task: Task, view: StoreView): boolean {
  const nodeGone = task.node_id !== '' && !view.nodes.get(task.node_id);
  if (task.desired_state === 'remove') return isOver(task) || nodeGone;
  if (isWanted(task) || !nodeGone || isProof(task, view)) return false;
  // A task that exited on its own may be the reason why its slot must get no new task, on any node.
  return task.slot === 0 || !endedByItself(task);
}

/** Whether the task proves that its slot of a job is done. Without this task, the job would repeat the work. */
function isProof(task: Task, view: StoreView): boolean {
  const job = view.services.get(task.service_id);
  return job !== undefined && isJob(job) && task.slot !== 0 && isCompletion(task, job);
}

/** Whether the task has terminated, or was never sent to a node. */
function isOver(task: Task): boolean {
  return hasEnded(task) || !isAtLeast(task.status.state, 'assigned');
}

/** Returns how many tasks a slot keeps, including the current one. */
function historyLimit(view: StoreView): number {
  const limit = view.cluster()?.spec.task_history_retention_limit ?? HISTORY_DEFAULT;
  return limit < 0 ? Infinity : limit;
}

/**
 * Returns the earlier attempts that the restart policy counts if the newest task fails too (see restart.ts). The slot
 * may also have an older task that is still running.
 */
function attemptsOf(tasks: readonly Task[], { spec }: Service): Task[] {
  const attempts = spec.task_template.restart_policy?.max_attempts ?? 0;
  return attempts > 0 ? tasks.slice(0, -1).filter(isAttempt).slice(-attempts) : [];
}

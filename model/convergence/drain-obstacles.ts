/**
 * Finds what blocks the drain of a node. It distinguishes tasks that cannot move until a user acts from tasks whose
 * move only takes time.
 */
import type { Node, Task } from '../../proto/types.js';
import { describeMemberWait, findMemberWait, isMemberBroken } from '../disruption/member-wait.js';
import { hasFailed, cannotBeScheduled } from '../health/slots.js';
import { describeTaskFailure, CRASH_LOOP_MIN } from '../health/tasks.js';
import { getTaskReason } from '../reasons.js';
import { isDesiredToRun } from '../task/state.js';
import { listRemainingTasks } from './drain.js';

export interface DrainObstacle {
  /** The reason, for users. It never contains output of a task. */
  text: string;
  /** The task whose status shows the obstacle. */
  task: Task;
}

/**
 * Whether a drain starts a replacement before it gives up the task. That excludes tasks of global services (slot 0),
 * jobs, one-off tasks of `swarm run`, and canaries. A task that shares another task's network namespace (`owner_task`)
 * just follows that task.
 */
export const isReplacedByDrain = (task: Task): boolean =>
  task.slot > 0 && !task.job_iteration && !task.run && !task.canary && !task.owner_task;

/**
 * Returns the newest task in the slot of `task`, which may be `task` itself. On a tie, the task that is desired to run
 * wins. Skips tasks that a rolling update has created in advance, before it reached the slot (`prepared_ahead`).
 */
export function findNewestSlotTask(task: Task, tasks: readonly Task[]): Task | undefined {
  return tasks
    .filter(({ service_id, slot, canary }) => service_id === task.service_id && slot === task.slot && !canary)
    .filter(({ prepared_ahead }) => !prepared_ahead)
    .sort((a, b) => a.created_at.localeCompare(b.created_at) || Number(isDesiredToRun(a)) - Number(isDesiredToRun(b)))
    .at(-1);
}

/**
 * Returns why no other node runs a replacement of the task. `tasks` must include all tasks of its slot. A replacement
 * counts as an obstacle if no node can take it, if it waits for a volume's data (`awaits_volume`), or if it keeps
 * failing.
 */
export function findDrainObstacle(
  task: Task,
  tasks: readonly Task[],
  nodes: readonly Node[],
): DrainObstacle | undefined {
  if (isDesiredToRun(task) && task.move_failure !== '')
    return { task, text: `its replacement could not run: ${task.move_failure}` };
  /** The member of a clustered data store (such as etcd) that must be available again before this task may stop. */
  const awaitedMember = findMemberWait([task]);
  if (awaitedMember && isMemberBroken(awaitedMember))
    return { task, text: `it waits for ${describeMemberWait(awaitedMember)}` };
  const replacement = findNewestSlotTask(task, tasks);
  if (!replacement || replacement.node_id === task.node_id) return undefined;
  if (
    isDesiredToRun(replacement) &&
    (cannotBeScheduled(replacement) || getTaskReason(replacement.status) === 'awaits_volume')
  )
    return isWaitingForImage(replacement, nodes)
      ? undefined
      : { task: replacement, text: `no other node can take it: ${replacement.status.err}` };
  const isGivenUp = hasFailed(replacement) && !isDesiredToRun(replacement);
  if (replacement.crashes + Number(hasFailed(replacement)) < CRASH_LOOP_MIN && !isGivenUp) return undefined;
  const failed = findNewestSlotTask(task, tasks.filter(hasFailed));
  return {
    task: failed ?? replacement,
    text: `its replacement fails${failed ? `: ${describeTaskFailure(failed)}` : ''}`,
  };
}

/** Returns the tasks that still run on the drained node, and whose services will leave it without a user's help. */
export function listMovingTasks(nodeId: string, tasks: readonly Task[], nodes: readonly Node[]): Task[] {
  const running = listRemainingTasks(nodeId, tasks).filter((task) => isDesiredToRun(task) && isReplacedByDrain(task));
  // A service's tasks move in turn, so one that is blocked keeps the others too.
  const blocked = running.filter((task) => findDrainObstacle(task, tasks, nodes));
  return running.filter((task) => !blocked.some(({ service_id }) => service_id === task.service_id));
}

/** Whether the task's image is being copied to some node (`arriving`), so that the wait ends by itself. */
const isWaitingForImage = ({ spec }: Task, nodes: readonly Node[]): boolean =>
  nodes.some(
    ({ status, images }) =>
      status.state === 'ready' &&
      images.some(({ name, presence }) => name === spec.container_spec.image && presence === 'arriving'),
  );

/** `node`: the node's name, shell-quoted. */
export function adviseOnBlockedDrain(node: string): string {
  return `Remove the cause and drain it again, or end the drain with "swarm node update --availability active ${node}". To stop the tasks anyway, use ${formatForcedDrain(node)}`;
}

/** Returns the command that stops the tasks which cannot leave a node. `node`: the node's name, shell-quoted. */
export const formatForcedDrain = (node: string): string =>
  `"swarm node update --availability drain --deadline 0s ${node}"`;

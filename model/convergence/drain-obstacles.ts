/**
 * Finds what blocks the drain of a node: tells a task whose move needs a user's action from a task whose move only
 * takes time.
 */
import type { Node, Task } from '../../proto/types.js';
import { describeMemberWait, findMemberWait, isMemberBroken } from '../disruption/member-wait.js';
import { hasFailed, hasNoPlace } from '../health/slots.js';
import { failureOf, LOOP_MIN } from '../health/tasks.js';
import { taskReason } from '../reasons.js';
import { isWanted } from '../task/state.js';

export interface Obstacle {
  /** The reason, for users. It never contains output of a task. */
  text: string;
  /** The task whose status shows the obstacle. */
  task: Task;
}

/**
 * Whether a drain starts a replacement before it gives up the task. A task that shares another task's network namespace
 * (`owner_task`) just follows that task.
 */
export const isReplacedByDrain = (task: Task): boolean =>
  task.slot > 0 && !task.job_iteration && !task.run && !task.canary && !task.owner_task;

/** Returns the newest task in the slot of `task`, which may be `task` itself. On a tie, the desired task wins. */
export function newestInSlot(task: Task, tasks: readonly Task[]): Task | undefined {
  return tasks
    .filter(({ service_id, slot, canary }) => service_id === task.service_id && slot === task.slot && !canary)
    .filter(({ prepared_ahead }) => !prepared_ahead)
    .sort((a, b) => a.created_at.localeCompare(b.created_at) || Number(isWanted(a)) - Number(isWanted(b)))
    .at(-1);
}

/** Returns why no other node runs a replacement of the task. `tasks` must include all tasks of its slot. */
export function obstacleTo(task: Task, tasks: readonly Task[], nodes: readonly Node[]): Obstacle | undefined {
  if (isWanted(task) && task.move_failure !== '')
    return { task, text: `its replacement could not run: ${task.move_failure}` };
  const member = findMemberWait([task]);
  if (member && isMemberBroken(member)) return { task, text: `it waits for ${describeMemberWait(member)}` };
  const next = newestInSlot(task, tasks);
  if (!next || next.node_id === task.node_id) return undefined;
  if (isWanted(next) && (hasNoPlace(next) || taskReason(next.status) === 'awaits_volume'))
    return awaitsImage(next, nodes) ? undefined : { task: next, text: `no other node can take it: ${next.status.err}` };
  const isGivenUp = hasFailed(next) && !isWanted(next);
  if (next.crashes + Number(hasFailed(next)) < LOOP_MIN && !isGivenUp) return undefined;
  const failed = newestInSlot(task, tasks.filter(hasFailed));
  return { task: failed ?? next, text: `its replacement fails${failed ? `: ${failureOf(failed)}` : ''}` };
}

const awaitsImage = ({ spec }: Task, nodes: readonly Node[]): boolean =>
  nodes.some(
    ({ status, images }) =>
      status.state === 'ready' &&
      images.some(({ name, presence }) => name === spec.container_spec.image && presence === 'arriving'),
  );

/** `node`: the node's name, shell-quoted. */
export function drainAdvice(node: string): string {
  return `Remove the cause and drain it again, or end the drain with "swarm node update --availability active ${node}". To stop the tasks anyway, use ${formatForcedDrain(node)}`;
}

/** Returns the command that stops the tasks which cannot leave a node. `node`: the node's name, shell-quoted. */
export const formatForcedDrain = (node: string): string =>
  `"swarm node update --availability drain --deadline 0s ${node}"`;

/** Reports the progress of a node's drain, from the node's tasks and their replacements. */
import { counted } from '../../lib/format.js';
import { groupBy } from '../../lib/group-by.js';
import { explainMemberWait, FORCE_DRAIN } from '../disruption/member-wait.js';
import { taskName } from '../task/name.js';
import { isTerminal, isWanted } from '../task/state.js';
import type { Node, Task } from '../../proto/types.js';

/** Returns the service tasks on the node that are not terminal yet. */
export function leftOn(nodeId: string, tasks: readonly Task[]): Task[] {
  return tasks.filter((task) => task.node_id === nodeId && task.service_id !== '' && !isTerminal(task.status.state));
}

/** The tasks of one service that are still on a draining node. */
export interface Remainder {
  service: string;
  /** Sorted by slot. `reason`: what keeps the task on the node, or undefined if its move has not begun yet. */
  left: { task: Task; reason: string | undefined }[];
}

/** Returns the services with remaining tasks, sorted by name. `tasks` must include the replacements. */
export function remainders(node: Node, tasks: readonly Task[], nameOf: (nodeId: string) => string): Remainder[] {
  const byService = groupBy(leftOn(node.id, tasks), (task) => task.service_name);
  return [...byService].sort().map(([service, left]) => ({
    service,
    left: left
      .sort((a, b) => a.slot - b.slot)
      .map((task) => ({ task, reason: reasonOf(task, tasks, nameOf, node.spec.drain_deadline) })),
  }));
}

/**
 * Returns one line for each service with remaining tasks, and a line below it for each task that has its own reason to
 * wait.
 */
export function drainLines(node: Node, tasks: readonly Task[], nameOf: (nodeId: string) => string): string[] {
  return remainders(node, tasks, nameOf).flatMap(({ service, left }) => [
    `${service}: ${counted(left.length, 'task')} left`,
    ...left.flatMap(({ task, reason }) => (reason === undefined ? [] : [`  ${taskName(task)}: ${reason}`])),
  ]);
}

/** Returns what keeps a task on the node, or undefined if its move has not begun yet. */
function reasonOf(
  task: Task,
  tasks: readonly Task[],
  nameOf: (nodeId: string) => string,
  deadline: string,
): string | undefined {
  if (!isWanted(task)) return 'is being stopped';
  if (task.move_failure !== '') return `it stays, since its replacement could not run: ${task.move_failure}`;
  if (task.awaited_member) return `it waits for ${explainMemberWait(task.awaited_member, FORCE_DRAIN)}`;
  const successors = tasks.filter(({ replaces }) => replaces === task.id);
  const newest = successors.reduce<Task | undefined>((a, b) => (a && a.created_at > b.created_at ? a : b), undefined);
  if (!newest) return undefined;
  const { state, err, message } = newest.status;
  const until = deadline === '' ? '' : `; it runs here until ${deadline}`;
  if (state === 'failed' || state === 'rejected')
    return `its replacement ${state === 'failed' ? 'failed' : 'was rejected'}: ${err || message}${until}`;
  if (state === 'new') return `its replacement is ${message}${until}`;
  if (newest.node_id === '')
    return err === '' ? 'its replacement is being placed' : `no other place for it: ${err}${until}`;
  const failures = successors.filter(({ status }) => status.state === 'failed' || status.state === 'rejected');
  const last = failures.at(-1)?.status.err;
  return `its replacement on ${nameOf(newest.node_id)} is ${state}${last ? `, after a failure: ${last}` : ''}`;
}

/** Reports the progress of a node's drain, from the node's tasks and their replacements. */
import { formatCount } from '../../lib/format.js';
import { explainMemberWait, FORCE_DRAIN_ADVICE } from '../disruption/member-wait.js';
import { isDraining } from '../route/drain.js';
import { formatTaskName } from '../task/name.js';
import { isTerminal, isDesiredToRun } from '../task/state.js';
import type { Node, Task } from '../../proto/types.js';

/** Returns the service tasks on the node that are not terminal yet. */
export function listRemainingTasks(nodeId: string, tasks: readonly Task[]): Task[] {
  return tasks.filter((task) => task.node_id === nodeId && task.service_id !== '' && !isTerminal(task.status.state));
}

/** The tasks of one service that are still on a draining node. */
export interface UndrainedService {
  service: string;
  /** Sorted by slot. `reason`: what keeps the task on the node, or undefined if its move has not begun yet. */
  remaining: { task: Task; reason: string | undefined }[];
}

/** Returns the services with remaining tasks, sorted by name. `tasks` must include the replacements. */
export function listUndrainedServices(
  node: Node,
  tasks: readonly Task[],
  getNodeName: (nodeId: string) => string,
): UndrainedService[] {
  const byService = Map.groupBy(listRemainingTasks(node.id, tasks), (task) => task.service_name);
  return [...byService].sort().map(([service, left]) => ({
    service,
    remaining: left
      .sort((a, b) => a.slot - b.slot)
      .map((task) => ({ task, reason: describeDrainWait(task, tasks, getNodeName, node.spec.drain_deadline) })),
  }));
}

/**
 * Returns one line for each service with remaining tasks, and a line below it for each task that has its own reason to
 * wait.
 */
export function formatDrainProgress(
  node: Node,
  tasks: readonly Task[],
  getNodeName: (nodeId: string) => string,
): string[] {
  return listUndrainedServices(node, tasks, getNodeName).flatMap(({ service, remaining }) => [
    `${service}: ${formatCount(remaining.length, 'task')} left`,
    ...remaining.flatMap(({ task, reason }) => (reason === undefined ? [] : [`  ${formatTaskName(task)}: ${reason}`])),
  ]);
}

/**
 * Returns what keeps a task on the node, or undefined if its move has not begun yet. `awaited_member` is another member
 * of the task's clustered data store (such as etcd), which must be available before the task may stop.
 */
function describeDrainWait(
  task: Task,
  tasks: readonly Task[],
  getNodeName: (nodeId: string) => string,
  deadline: string,
): string | undefined {
  if (isDraining(task))
    return `it was replaced, and finishes its open requests${deadline && `, at the latest by ${deadline}`}`;
  if (!isDesiredToRun(task)) return 'is being stopped';
  if (task.move_failure !== '') return `it stays, since its replacement could not run: ${task.move_failure}`;
  if (task.awaited_member) return `it waits for ${explainMemberWait(task.awaited_member, FORCE_DRAIN_ADVICE)}`;
  const replacements = tasks.filter(({ replaces }) => replaces === task.id);
  const newest = replacements.reduce<Task | undefined>((a, b) => (a && a.created_at > b.created_at ? a : b), undefined);
  if (!newest) return undefined;
  const { state, err, message } = newest.status;
  const deadlineNote = deadline === '' ? '' : `; it runs here until ${deadline}`;
  if (state === 'failed' || state === 'rejected')
    return `its replacement ${state === 'failed' ? 'failed' : 'was rejected'}: ${err || message}${deadlineNote}`;
  if (state === 'new') return `its replacement is ${message}${deadlineNote}`;
  if (newest.node_id === '')
    return err === '' ? 'its replacement is being placed' : `no other place for it: ${err}${deadlineNote}`;
  const failures = replacements.filter(({ status }) => status.state === 'failed' || status.state === 'rejected');
  const lastError = failures.at(-1)?.status.err;
  return `its replacement on ${getNodeName(newest.node_id)} is ${state}${lastError ? `, after a failure: ${lastError}` : ''}`;
}

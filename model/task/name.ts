import type { Task } from '../../proto/types.js';

type TaskNameFields = Pick<Task, 'service_name' | 'slot' | 'node_id'> & Partial<Pick<Task, 'run'>>;

/**
 * Returns `web.2`, or `agent.<node id>` for a global service: Docker's task names, without the task id. A one-off task
 * of `swarm run`, which has the field `run`, is named `web.run`.
 */
export function formatTaskName({ service_name, slot, node_id, run }: TaskNameFields): string {
  if (run) return `${service_name}.run`;
  return `${service_name}.${slot > 0 ? slot : node_id}`;
}

/** Returns `web.2.<task id>`, as Docker names the container. */
export const formatContainerName = (task: TaskNameFields & Pick<Task, 'id'>): string =>
  `${formatTaskName(task)}.${task.id}`;

/**
 * A cheap test of whether `ref` can be a name of the task: all of a task's names begin with its service's name. With
 * this test, a search need not format the names of every task.
 */
export const mayReferToTask = (ref: string, { service_name }: Pick<Task, 'service_name'>): boolean =>
  ref.startsWith(service_name);

import type { Task } from '../../proto/types.js';

type Named = Pick<Task, 'service_name' | 'slot' | 'node_id'> & Partial<Pick<Task, 'run'>>;

/** Returns `web.2`, or `agent.<node id>` for a global service: Docker's task names, without the task id. */
export function taskName({ service_name, slot, node_id, run }: Named): string {
  if (run) return `${service_name}.run`;
  return `${service_name}.${slot > 0 ? slot : node_id}`;
}

/** Returns `web.2.<task id>`, as Docker names the container. */
export const containerName = (task: Named & Pick<Task, 'id'>): string => `${taskName(task)}.${task.id}`;

/** All names of a task begin with that of its service. This test spares a search from making them for every task. */
export const mayName = (ref: string, { service_name }: Pick<Task, 'service_name'>): boolean =>
  ref.startsWith(service_name);

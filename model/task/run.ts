import type { Task } from '../../proto/types.js';

/** Returns the id of the service whose settings the task has. The task of `swarm run` does not belong to it. */
export const sourceOf = ({ run, service_id }: Pick<Task, 'service_id'> & Partial<Pick<Task, 'run'>>): string =>
  run?.service_id ?? service_id;

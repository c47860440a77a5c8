import type { Task } from '../../proto/types.js';

/**
 * Returns the id of the service that the task's settings come from. A one-off task of `swarm run` copies the settings
 * of a service, but does not belong to that service: only such a task has the field `run`, which names the service.
 */
export const getSourceServiceId = ({
  run,
  service_id,
}: Pick<Task, 'service_id'> & Partial<Pick<Task, 'run'>>): string => run?.service_id ?? service_id;

import { ignoreCodes } from '../../lib/errors.js';
import type { Task } from '../../proto/types.js';
import type { App } from '../app.js';
import { listTasks } from './shared.js';

/** Returns the tasks of the services. Skips a service that has been removed in the meantime. */
export async function listTasksOfServices(app: App, serviceIds: Iterable<string>): Promise<Task[]> {
  const tasks: Task[] = [];
  for (const id of new Set(serviceIds)) {
    const found = await listTasks(app, { filters: { service: { values: [id] } } }).catch(ignoreCodes('NOT_FOUND'));
    tasks.push(...(found ?? []));
  }
  return tasks;
}

import { hasCode } from '../../../lib/errors.js';
import type { Service, Task } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { resolveService, resolveTask } from '../objects/resolve.js';

/** The service whose settings `swarm run` uses for a one-off task. */
export interface RunOrigin {
  service: Service;
  /** The task whose volumes the user wants to work on. If unset, the manager chooses one. */
  task?: Task;
}

/**
 * Resolves `ref` to a service or, if no service matches, to a task and its service. A task is only looked up if `ref`
 * begins with a service's name and a dot, as in "web.1". Throws NOT_FOUND.
 */
export function resolveRunOrigin(view: StoreView, ref: string): RunOrigin {
  try {
    return { service: resolveService(view, ref) };
  } catch (error) {
    const mayBeTask = [...ref.matchAll(/\./g)].some(({ index }) => view.services.byName(ref.slice(0, index)));
    if (!hasCode(error, 'NOT_FOUND') || !mayBeTask) throw error;
    const task = resolveTask(view, ref);
    return { service: resolveService(view, task.service_id), task };
  }
}

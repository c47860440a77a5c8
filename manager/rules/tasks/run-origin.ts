import { hasCode } from '../../../lib/errors.js';
import type { Service, Task } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { resolveService, resolveTask } from '../objects/resolve.js';

/** The service from which a one-off run (`swarm run`) is created. */
export interface RunOrigin {
  service: Service;
  /** The task whose data the user wants to work on. If unset, the run chooses one. */
  task?: Task;
}

/** Resolves `ref` to a service or, if no service matches, to a task and its service. Throws NOT_FOUND. */
export function resolveRunOrigin(view: StoreView, ref: string): RunOrigin {
  try {
    return { service: resolveService(view, ref) };
  } catch (error) {
    if (!hasCode(error, 'NOT_FOUND') || !view.services.byName(ref.slice(0, Math.max(0, ref.indexOf('.'))))) throw error;
    const task = resolveTask(view, ref);
    return { service: resolveService(view, task.service_id), task };
  }
}

/**
 * Traefik polls the list of tasks every 15 seconds, and sends requests to their addresses until the next poll: no name,
 * virtual address or event tells it that a task will stop. So tasks behind Traefik linger: they keep serving for that
 * time after they have left the list.
 */
import type { Millis } from '../../../../lib/clock.js';
import { limits } from '../../../../lib/limits.js';
import { isTraefikRoutingToTasks } from '../../../../model/service/traefik.js';
import type { Task } from '../../../../proto/types.js';
import type { StoreView } from '../../../store/types.js';
import { isServing } from './records.js';

/**
 * Returns how long a stopping task still receives requests. Zero if no other task could take them, or if its version is
 * being rolled back: waiting would then do harm.
 */
export function computeLingerTime(task: Task, view: StoreView): Millis {
  const service = view.services.get(task.service_id);
  if (!service || !isTraefikRoutingToTasks(service.spec.labels) || service.update_status?.state === 'rollback_started')
    return 0;
  for (const other of view.tasks.byService(service.id)) if (isServing(other, view)) return limits.endpoint_linger_ms;
  return 0;
}

/** The progress of a service that was started after a stop. */
import type { Service } from '../../proto/types.js';
import { isOnTrial } from '../service/canary.js';
import { isPutOff, isRollingBack, isUpdating } from '../service/update-state.js';
import { assess } from './converge.js';
import type { Observed, Verdict } from './observed.js';

/**
 * `before`: the service before the start. If the start begins or resumes an update, that update must succeed. But if
 * the last update had ended, or was waiting for other services, the start is done as soon as all slots run, in any
 * version.
 */
export function assessStart(seen: Observed, before: Service): Verdict {
  const service = seen.services.get(before.id);
  if (!service) return assess(seen, before.id);
  const rollsOut = before.update_status === null || (isUpdating(before) && !isPutOff(before));
  if (!rollsOut) return assessSlots(seen, service);
  const stable = isOnTrial(service) ? assessSlots(seen, service) : undefined;
  return stable?.phase === 'waiting' ? stable : assess(seen, before.id, isRollingBack(before));
}

/** Assesses the service as if it had no update, and all its tasks had the current version. Canaries do not count. */
function assessSlots(seen: Observed, service: Service): Verdict {
  const { id, spec_version } = service;
  const own = [...(seen.tasks.get(id)?.values() ?? [])].filter((task) => !task.canary);
  const tasks = new Map([[id, new Map(own.map((task) => [task.id, { ...task, spec_version }]))]]);
  return assess({ ...seen, services: new Map([[id, { ...service, update_status: null }]]), tasks }, id);
}

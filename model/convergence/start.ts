/**
 * Assesses how far a service is from its desired state, after a user has stopped it and then started it again. The
 * result tells a waiting client whether the start has succeeded, has failed or is still in progress.
 */
import type { Service } from '../../proto/types.js';
import { isInCanaryTrial } from '../service/canary.js';
import { isUpdateDeferred, isRollingBack, isUpdating } from '../service/update-state.js';
import { evaluateConvergence } from './converge.js';
import type { ObservedState, ConvergenceVerdict } from './observed.js';

/**
 * `before` is the service before the start. If the start begins or resumes an update, that update must succeed. But if
 * the last update had ended, or was waiting for other services, the start is done as soon as all replicas run, in any
 * version. A service with canaries first waits for its regular tasks.
 */
export function assessStart(observed: ObservedState, before: Service): ConvergenceVerdict {
  const service = observed.services.get(before.id);
  if (!service) return evaluateConvergence(observed, before.id);
  const runsUpdate = before.update_status === null || (isUpdating(before) && !isUpdateDeferred(before));
  if (!runsUpdate) return assessIgnoringUpdate(observed, service);
  const progressWithoutCanaries = isInCanaryTrial(service) ? assessIgnoringUpdate(observed, service) : undefined;
  return progressWithoutCanaries?.phase === 'waiting'
    ? progressWithoutCanaries
    : evaluateConvergence(observed, before.id, isRollingBack(before));
}

/** Assesses the service as if it had no update, and all its tasks had the current version. Canaries do not count. */
function assessIgnoringUpdate(observed: ObservedState, service: Service): ConvergenceVerdict {
  const { id, spec_version } = service;
  const stableTasks = [...(observed.tasks.get(id)?.values() ?? [])].filter((task) => !task.canary);
  const tasks = new Map([[id, new Map(stableTasks.map((task) => [task.id, { ...task, spec_version }]))]]);
  return evaluateConvergence(
    { ...observed, services: new Map([[id, { ...service, update_status: null }]]), tasks },
    id,
  );
}

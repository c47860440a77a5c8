/**
 * Decides which tasks receive no connections during a canary release. The answer is derived from the stored service, so
 * a single commit switches the traffic of any number of tasks. Pure.
 */
import { awaitsPromotion, canaryPhase } from '../../../model/service/canary.js';
import type { Service, Task } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { isDirty } from './task.js';

/** Whether the task is left out of its service's virtual IPs, published ports and DNS names. */
export function getsNoTraffic(task: Task, view: StoreView): boolean {
  const service = view.services.get(task.service_id);
  if (!service) return task.canary;
  const phase = canaryPhase(service);
  if (!task.canary) return phase === 'switched' && isDirty(task, service, view);
  if (phase === undefined || isDirty(task, service, view)) return true;
  return awaitsPromotion(service) && service.spec.canary?.traffic === 0;
}

/** Whether this change of a service may change the result of `isExcludedFromTraffic` for its tasks. */
export const changesTraffic = (old: Service, service: Service): boolean =>
  canaryPhase(old) !== undefined || canaryPhase(service) !== undefined;

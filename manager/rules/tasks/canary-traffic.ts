/**
 * Decides which tasks get no connections because of canaries. It follows from the stored service, so that one commit
 * changes who serves, however many tasks there are. Pure.
 */
import { awaitsPromotion, canaryPhase } from '../../../model/service/canary.js';
import type { Service, Task } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { isDirty } from './task.js';

/** Whether the task is kept out of virtual addresses, published ports and the names of its service. */
export function getsNoTraffic(task: Task, view: StoreView): boolean {
  const service = view.services.get(task.service_id);
  if (!service) return task.canary;
  const phase = canaryPhase(service);
  if (!task.canary) return phase === 'switched' && isDirty(task, service, view);
  if (phase === undefined || isDirty(task, service, view)) return true;
  return awaitsPromotion(service) && service.spec.canary?.traffic === 0;
}

/** Whether this change of a service may change the answer for its tasks. */
export const changesTraffic = (old: Service, service: Service): boolean =>
  canaryPhase(old) !== undefined || canaryPhase(service) !== undefined;

/** Forecasts the recurring downtime that the scheduled backups of a service will cause. Pure. */
import { listGroupServices } from '../../../model/disruption/availability.js';
import { findStoppingBackup, type StoppingBackup } from '../../../model/disruption/backups.js';
import { forecastDowntime } from '../../../model/disruption/downtime.js';
import type { ServiceDowntime } from '../../../proto/gen/swarm/v1/ServiceDowntime.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { Service, ServiceSpec } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { countReplicas, hasClients, listServingTasks } from './downtime.js';

/**
 * Returns a downtime only if the change introduces or alters it, so that not every deploy repeats the warning. `view`
 * has the services as they will be, and `before` is the stored specification.
 */
export function predictScheduledDowntime(view: StoreView, service: Service, before?: ServiceSpec): ServiceDowntime[] {
  if (!hasClients(service)) return [];
  const downtime = predictForSpec(view, service);
  const earlier = before && predictForSpec(view, { ...service, spec: before });
  const summarize = (forecast?: ServiceDowntime) =>
    forecast && { kind: forecast.kind, subject: forecast.subject, schedule: forecast.schedule };
  return downtime && !isSameMessage(summarize(downtime), summarize(earlier)) ? [downtime] : [];
}

/**
 * Forecasts the downtime that results if the service has a backup that stops its tasks. `exclusion` is the reason why
 * no other task can serve meanwhile. `allowsOverlap` would exempt a volume that no task has written to; here none is
 * exempt.
 */
function predictForSpec(view: StoreView, service: Service): ServiceDowntime | undefined {
  const findBackup = ({ spec }: Service): StoppingBackup | undefined =>
    findStoppingBackup(spec, (source) => [...view.volumes.byName(source)].length > 0);
  const backup = findBackup(service);
  if (!backup) return undefined;
  const tasks = service.spec.mode.replicated?.replicas ?? Math.max(1, listServingTasks(view, service).length);
  const affectedTasks = backup.stopsAll ? tasks : Math.min(1, tasks);
  /**
   * The services that form one clustered data store (such as etcd) with this service. The tasks of these services are
   * the store's members. Members stop together if their backups are part of a backup of the whole stack (`isOfSet`).
   */
  const groupServices = listGroupServices(view, service);
  const stoppedTogether = backup.isOfSet ? groupServices.filter((each) => findBackup(each)?.isOfSet) : [];
  return forecastDowntime(service.spec, 'backup', {
    allowsOverlap: () => false,
    exclusion: { code: 'backup', subject: backup.volume },
    servingTasks: tasks,
    affectedTasks,
    affectedMembers: Math.max(affectedTasks, countReplicas(stoppedTogether)),
    members: countReplicas(groupServices),
    schedule: backup.schedule,
  });
}

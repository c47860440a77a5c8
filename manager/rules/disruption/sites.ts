/** Finds the sites that need a service that will be down. Pure. */
import { listGroupServices } from '../../../model/disruption/availability.js';
import { listRequiredServices } from '../../../model/disruption/dependents.js';
import { listDependentSites, listOwnSites } from '../../../model/disruption/sites.js';
import { shouldHaveNoTasks } from '../../../model/service/stopped.js';
import type { ServiceDowntime } from '../../../proto/gen/swarm/v1/ServiceDowntime.js';
import type { StoreView } from '../../store/types.js';

/** `planned` has the services as they will be, and `view` as they are. */
export function withAffectedSites(
  downtimes: readonly ServiceDowntime[],
  view: StoreView,
  planned: StoreView,
): ServiceDowntime[] {
  if (downtimes.length === 0) return [];
  const dependents = [...planned.services.values()]
    .filter((service) => service.spec.depends_on.length > 0 && !shouldHaveNoTasks(service))
    .map((service) => ({ service, required: listRequiredServices(service.spec, planned.services) }));
  return downtimes.map((downtime) => {
    const down = planned.services.byName(downtime.service);
    if (!down) return downtime;
    // A clustered store without its majority serves through none of its services.
    const downIds = new Set([down, ...listGroupServices(planned, down)].map(({ id }) => id));
    const sites = dependents
      .filter(({ service, required }) => service.id !== down.id && required.some(({ id }) => downIds.has(id)))
      // A service that the same deploy creates has no visitors before the later backups.
      .filter(({ service }) => downtime.action === 'backup' || view.services.get(service.id))
      .flatMap(({ service }) => listDependentSites(service.spec, downtime));
    return { ...downtime, sites: [...listOwnSites(down.spec, downtime), ...sites] };
  });
}

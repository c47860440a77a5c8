/** Finds the sites (services with routes) whose requests wait while a service is away. Pure. */
import { waitsForDependencies } from '../../../model/disruption/dependents.js';
import { COPY_LABEL } from '../../../model/labels.js';
import { getServedRoutes } from '../../../model/route/hosts.js';
import { isJobService } from '../../../model/service/job-runs.js';
import { hasHealthOrReadyCheck } from '../../../model/service/monitor.js';
import type { Service } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';

/** Returns the services that need this one, directly or through others, and have a route that waits for it. */
export function listWaitingSites(service: Service, view: StoreView): Service[] {
  if (isJobService(service)) return [];
  const found = new Map([[service.id, service]]);
  for (const { spec } of found.values())
    for (const dependent of view.services.byDependency(spec.name))
      if (dependent.spec.depends_on.some(({ service: name, required }) => name === spec.name && required))
        found.set(dependent.id, dependent);
  found.delete(service.id);
  return [...found.values()].filter((dependent) =>
    getServedRoutes(dependent).some((route) => waitsForDependencies(route)),
  );
}

/**
 * Whether nodes must report when the service's tasks begin to listen. A task without a check is `running` as soon as
 * its process exists, which is too early to release the requests that wait for it, or to judge a test's copy.
 */
export const needsListenerReport = (service: Service, view: StoreView): boolean =>
  !hasHealthOrReadyCheck(service.spec.task_template) &&
  ((COPY_LABEL in service.spec.labels && !isJobService(service)) || listWaitingSites(service, view).length > 0);

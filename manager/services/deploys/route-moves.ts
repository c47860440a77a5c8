/**
 * Delays changes of HTTP routes until a release (the new version that a deploy brings, stored as a revision of the
 * stack) works. If a deploy takes an address (a host and path) away from a service, the stack's services keep serving
 * their `former_routes` until the new tasks run, and then all routes switch together. So a failed release leaves the
 * site as it was. Pure.
 */
import { isSameTaskTemplate } from '../../../model/revision/version.js';
import { getRouteKey, getServedRoutes } from '../../../model/route/hosts.js';
import { isProxyPort } from '../../../model/route/ports.js';
import { isMigration } from '../../../model/service/migration.js';
import { isJob } from '../../../model/service/mode.js';
import { isRollingBack, isUpdatePaused, isUpdating } from '../../../model/service/update-state.js';
import { isRunningAndReady } from '../../../model/task/readiness.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { Route, Service, ServiceSpec, StackRevision } from '../../../proto/types.js';
import { isTaskOutdated, isFinished } from '../../rules/tasks/task.js';
import type { StoreView } from '../../store/kinds.js';
import { fitTransaction } from '../../store/transaction.js';
import type { StoreChange } from '../../store/types.js';
import type { DeployWork } from './revision.js';
import { listStackServices } from './stack.js';

/**
 * Returns `StackRevision.routes_await` for a deploy: the services that must run before the routes switch. An empty list
 * means that they switch at once. `last` is the previous revision.
 */
export function listServicesAwaitedByRoutes(
  view: StoreView,
  { changed }: DeployWork,
  last: StackRevision | undefined,
): string[] {
  const takesAddress = changed.some(
    ({ current, spec }) =>
      current && !current.stopped && getServedRoutes(current).some((route) => !findSameAddressRoute(route, spec)),
  );
  // A service that takes over the ports of the nodes' reverse proxies cannot start until the last route is gone, so the
  // routes must not wait for it.
  if (!takesAddress || changed.some(({ spec }) => spec.endpoint_spec?.ports.some(isProxyPort))) return [];
  return changed
    .filter(({ current, spec, forces }) => {
      if (!current) return true;
      const isNew = forces === true || !isSameTaskTemplate(current.spec.task_template, spec.task_template);
      return !current.stopped && (isNew || last?.routes_await.includes(spec.name));
    })
    .map(({ spec }) => spec.name);
}

const findSameAddressRoute = (route: Route, { routes }: ServiceSpec): Route | undefined =>
  routes.find((other) => getRouteKey(other) === getRouteKey(route));

/**
 * Returns the routes that the service serves until the release runs, or null if its new routes apply at once. For an
 * address that the service keeps, the new route settings apply at once, since they may protect the new code.
 */
export function computeFormerRoutes(
  revision: StackRevision,
  currentService: Service | undefined,
  spec: ServiceSpec,
): Service['former_routes'] {
  if (revision.routes_await.length === 0) return null;
  const routes = (currentService ? getServedRoutes(currentService) : []).map(
    (route) => findSameAddressRoute(route, spec) ?? route,
  );
  return isSameMessage(routes, spec.routes) ? null : { routes, are_served: true };
}

/**
 * Returns the writes that switch to the new routes, switch back after a failed update, or discard the former routes.
 * `last` is the stack's latest revision. `are_served` is true while a service serves its former routes instead of its
 * new ones.
 */
export function planRouteMoves(view: StoreView, last: StackRevision): readonly StoreChange[] {
  const services = listStackServices(view, last.stack);
  if (last.state === 'applying' || !services.some(({ former_routes }) => former_routes)) return [];
  const awaited = services.filter(({ spec }) => last.routes_await.includes(spec.name));
  const hasFailed = last.steps_done < last.steps.length || awaited.some(hasFailedUpdate);
  const isReleaseUp = !hasFailed && awaited.every((service) => isRunningRelease(view, last, service));
  const isOver =
    last.state === 'succeeded' || (isReleaseUp && !awaited.some(isUpdating)) || isFormerAddressTaken(services);
  const changes = services.flatMap((service): StoreChange[] => {
    const { former_routes: former } = service;
    if (!former) return [];
    const are_served = hasFailed || (former.are_served && !isReleaseUp);
    if (!isOver && are_served === former.are_served) return [];
    const former_routes = isOver ? null : { ...former, are_served };
    return [{ action: 'update', kind: 'service', object: { ...service, former_routes } }];
  });
  return fitTransaction(changes);
}

const hasFailedUpdate = (service: Service): boolean =>
  isUpdatePaused(service) || isRollingBack(service) || service.update_status?.state === 'rollback_completed';

/**
 * Whether a task of the service's new version is ready, or has completed if it is a job or migration. Also true if the
 * service starts no task now: it is scheduled, has no replicas, or is a job that this deploy skips (`run_skipped`).
 */
function isRunningRelease(view: StoreView, { services }: StackRevision, service: Service): boolean {
  const { id, spec, run_skipped } = service;
  if (spec.schedule !== '' || spec.mode.replicated?.replicas === 0 || run_skipped) return true;
  const mustComplete = isJob(spec) || isMigration(services, spec.name);
  return [...view.tasks.byService(id)].some(
    (task) =>
      !task.canary &&
      !isTaskOutdated(task, service, view) &&
      (isFinished(task) || (!mustComplete && isDesiredToRun(task) && isRunningAndReady(task))),
  );
}

/** Whether a user has given a former address to another service of the stack. */
function isFormerAddressTaken(services: readonly Service[]): boolean {
  const keys = services.flatMap(({ spec, former_routes }) => (former_routes ?? spec).routes.map(getRouteKey));
  return new Set(keys).size < keys.length;
}

/**
 * Delays route changes until a release works. If a deploy takes an address (a host and path) away from a service, the
 * stack's services keep serving their `former_routes` until the new tasks run, and then all routes switch together. So
 * a failed release leaves the site as it was. Pure.
 */
import { hasDefault } from '../../../model/defaults.js';
import { FORMER_ROUTES_LEVEL } from '../../../model/features/table.js';
import { isSameTask } from '../../../model/revision/version.js';
import { routeKey, servedRoutes } from '../../../model/route/hosts.js';
import { isProxyPort } from '../../../model/route/ports.js';
import { isMigration } from '../../../model/service/migration.js';
import { isJob } from '../../../model/service/mode.js';
import { isRollingBack, isUpdatePaused, isUpdating } from '../../../model/service/update-state.js';
import { runsReady } from '../../../model/task/readiness.js';
import { isWanted } from '../../../model/task/state.js';
import { sameMessage } from '../../../proto/objects.js';
import type { Route, Service, ServiceSpec, StackRevision } from '../../../proto/types.js';
import { clusterLevel } from '../../rules/objects/levels.js';
import { isDirty, isDone } from '../../rules/tasks/task.js';
import type { StoreView } from '../../store/kinds.js';
import { fitTransaction } from '../../store/transaction.js';
import type { StoreChange } from '../../store/types.js';
import type { Work } from './revision.js';
import { servicesOf } from './stack.js';

/**
 * Returns `StackRevision.routes_await` for a deploy: the services that must run before the routes switch. `last` is the
 * previous revision.
 */
export function awaitedByRoutes(view: StoreView, { changed }: Work, last: StackRevision | undefined): string[] {
  const cluster = view.cluster();
  if (!cluster || clusterLevel(view) < FORMER_ROUTES_LEVEL || !hasDefault(cluster, 'routes_await_release')) return [];
  const moves = changed.some(
    ({ current, spec }) =>
      current && !current.stopped && servedRoutes(current).some((route) => !successorOf(route, spec)),
  );
  // A service that takes over the proxies' ports cannot start until the last route is gone, so the routes must not wait
  // for it.
  if (!moves || changed.some(({ spec }) => spec.endpoint_spec?.ports.some(isProxyPort))) return [];
  return changed
    .filter(({ current, spec, forces }) => {
      if (!current) return true;
      const isNew = forces === true || !isSameTask(current.spec.task_template, spec.task_template);
      return !current.stopped && (isNew || last?.routes_await.includes(spec.name));
    })
    .map(({ spec }) => spec.name);
}

const successorOf = (route: Route, { routes }: ServiceSpec): Route | undefined =>
  routes.find((other) => routeKey(other) === routeKey(route));

/**
 * Returns the routes to serve until the release runs. An address that the service keeps gets its new rules at once,
 * since they may protect the new code.
 */
export function formerRoutesOf(
  revision: StackRevision,
  live: Service | undefined,
  spec: ServiceSpec,
): Service['former_routes'] {
  if (revision.routes_await.length === 0) return null;
  const routes = (live ? servedRoutes(live) : []).map((route) => successorOf(route, spec) ?? route);
  return sameMessage(routes, spec.routes) ? null : { routes, are_served: true };
}

/**
 * Returns the writes that switch to the new routes, switch back after a failed update, or discard the former routes.
 */
export function routeMoves(view: StoreView, last: StackRevision): readonly StoreChange[] {
  const services = servicesOf(view, last.stack);
  if (last.state === 'applying' || !services.some(({ former_routes }) => former_routes)) return [];
  const awaited = services.filter(({ spec }) => last.routes_await.includes(spec.name));
  const hasFailed = last.steps_done < last.steps.length || awaited.some(hasFailedUpdate);
  const isUp = !hasFailed && awaited.every((service) => runsRelease(view, last, service));
  const isOver = last.state === 'succeeded' || (isUp && !awaited.some(isUpdating)) || isOverruled(services);
  const changes = services.flatMap((service): StoreChange[] => {
    const { former_routes: former } = service;
    if (!former) return [];
    const are_served = hasFailed || (former.are_served && !isUp);
    if (!isOver && are_served === former.are_served) return [];
    const former_routes = isOver ? null : { ...former, are_served };
    return [{ action: 'update', kind: 'service', object: { ...service, former_routes } }];
  });
  return fitTransaction(changes);
}

const hasFailedUpdate = (service: Service): boolean =>
  isUpdatePaused(service) || isRollingBack(service) || service.update_status?.state === 'rollback_completed';

function runsRelease(view: StoreView, { services }: StackRevision, service: Service): boolean {
  const { id, spec, run_skipped } = service;
  if (spec.schedule !== '' || spec.mode.replicated?.replicas === 0 || run_skipped) return true;
  const mustEnd = isJob(spec) || isMigration(services, spec.name);
  return [...view.tasks.byService(id)].some(
    (task) =>
      !task.canary &&
      !isDirty(task, service, view) &&
      (isDone(task) || (!mustEnd && isWanted(task) && runsReady(task))),
  );
}

/** Whether a user has given a former address to another service of the stack. */
function isOverruled(services: readonly Service[]): boolean {
  const keys = services.flatMap(({ spec, former_routes }) => (former_routes ?? spec).routes.map(routeKey));
  return new Set(keys).size < keys.length;
}

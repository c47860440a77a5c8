/**
 * Attaches a confinement to the services and tasks that a user with the role `deploy` writes. A confinement records the
 * rights of that user (the grant's holder), so that nodes can check the tasks against them (agent/task/confine.ts).
 */
import { coversStack } from '../../../lib/stack-patterns.js';
import { listInheritedVolumes } from '../../../model/access/volume-owners.js';
import { CONFINEMENT_LEVEL, OWNERS_LEVEL } from '../../../model/features/table.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { routeKey } from '../../../model/route/hosts.js';
import { listForeignReservations } from '../../../model/route/reservations.js';
import { sourceOf } from '../../../model/task/run.js';
import type { Holder } from '../../../proto/rpc/caller.js';
import type { Confinement, Route, Service } from '../../../proto/types.js';
import { clusterLevel } from '../../rules/objects/levels.js';
import type { StoreChange, StoreView } from '../../store/types.js';

const VOLUME = 'volume:';

/**
 * Returns a copy of the holder's rights, so that tasks still start after the holder's certificate has expired or is
 * revoked. `stored` is the service before the holder's change.
 */
export function createConfinement(
  view: StoreView,
  holder: Holder | undefined,
  stored: Service | undefined,
): Confinement | null {
  if (holder?.role !== 'deploy' || clusterLevel(view) < CONFINEMENT_LEVEL) return null;
  const volumes = holder.shared.flatMap((each) => (each.startsWith(VOLUME) ? each.slice(VOLUME.length) : []));
  const basic = { holder: holder.name, volumes, stacks: [], inherited_volumes: [], routes: [] };
  if (clusterLevel(view) < OWNERS_LEVEL) return basic;
  const routes = listForeignReservations(view.stackRevisions, (stack) => coversStack(holder.stacks, stack))
    .filter(({ route }) => holder.shared.includes(`host:${route.host}`) || isServedByHolder(view, holder, route))
    .map(({ route }) => routeKey(route));
  return { ...basic, stacks: [...holder.stacks], inherited_volumes: listInheritedVolumes(stored), routes };
}

/** Whether one of the holder's stacks has this host and path. */
export const isServedByHolder = (view: StoreView, { stacks }: Holder, route: Route): boolean =>
  [...view.services.byRouteHost(route.host)].some(
    ({ spec: { labels, routes } }) =>
      coversStack(stacks, labels[STACK_LABEL] ?? '') && routes.some((each) => routeKey(each) === routeKey(route)),
  );

export function confined(view: StoreView, change: StoreChange, holder: Holder): StoreChange {
  const confine = (serviceId: string): Confinement | null =>
    createConfinement(view, holder, view.services.get(serviceId));
  if (change.kind === 'task' && change.action === 'create')
    return { ...change, object: { ...change.object, confinement: confine(sourceOf(change.object)) } };
  if (change.kind !== 'service' || change.action === 'remove') return change;
  return { ...change, object: { ...change.object, confinement: confine(change.object.id) } };
}

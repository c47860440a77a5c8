/**
 * A user with the role `deploy` (the "holder" of a credential) may only change certain stacks, and may use the further
 * resources that an administrator has shared with the holder or with the stack, such as "volume:data". This file
 * copies these rights into each service and task that the user writes, as its `confinement`: the limits on what it may
 * use. Nodes check a task against it (agent/task/confine.ts).
 */
import { coversStack } from '../../../lib/stack-patterns.js';
import { isHostShare, listStackShares } from '../../../model/access/shares.js';
import { listInheritedVolumes } from '../../../model/access/volume-owners.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { getRouteKey } from '../../../model/route/hosts.js';
import { listForeignReservations } from '../../../model/route/reservations.js';
import { getSourceServiceId } from '../../../model/task/run.js';
import type { GrantHolder } from '../../../proto/rpc/caller.js';
import type { Confinement, Route, Service, ServiceSpec } from '../../../proto/types.js';
import type { StoreChange, StoreView } from '../../store/types.js';

const VOLUME_PREFIX = 'volume:';

/**
 * Returns a copy of the holder's rights, so that tasks still start after the holder's certificate has expired or is
 * revoked. Returns null for other roles. `stored` is the service before the holder's change. `inherited_volumes` are
 * the volumes that this service keeps, whichever stack has created them.
 */
export function createConfinement(
  view: StoreView,
  holder: GrantHolder | undefined,
  stack: string | undefined,
  stored: Service | undefined,
): Confinement | null {
  if (holder?.role !== 'deploy') return null;
  const stackShares = listStackShares(view.cluster(), stack);
  const shares = [...new Set([...holder.shared, ...stackShares])];
  const sharedVolumes = shares.flatMap((entry) =>
    entry.startsWith(VOLUME_PREFIX) ? entry.slice(VOLUME_PREFIX.length) : [],
  );
  /**
   * An HTTP route (host and path) is reserved if a rollback of another stack would need it again. These are the
   * reserved routes that the holder may use anyway.
   */
  const permittedRoutes = listForeignReservations(view.stackRevisions, (stack) => coversStack(holder.stacks, stack))
    .filter(({ route }) => shares.includes(`host:${route.host}`) || isServedByHolder(view, holder, route))
    .map(({ route }) => getRouteKey(route));
  return {
    holder: holder.name,
    volumes: sharedVolumes,
    stacks: [...holder.stacks],
    inherited_volumes: listInheritedVolumes(stored),
    routes: permittedRoutes,
    shares: stackShares.filter(isHostShare),
  };
}

/** Whether one of the holder's stacks serves this HTTP route's host and path. */
export const isServedByHolder = (view: StoreView, { stacks }: GrantHolder, route: Route): boolean =>
  [...view.services.byRouteHost(route.host)].some(
    ({ spec: { labels, routes } }) =>
      coversStack(stacks, labels[STACK_LABEL] ?? '') &&
      routes.some((served) => getRouteKey(served) === getRouteKey(route)),
  );

/**
 * Returns a write to the cluster store with the holder's confinement added, if it creates a task, or creates or updates
 * a service. For a one-off task of `swarm run`, the source service is the one whose settings it copies.
 */
export function withConfinement(
  view: StoreView,
  change: StoreChange,
  holder: GrantHolder,
  findStack: (service: Pick<ServiceSpec, 'name' | 'labels'>) => string | undefined,
): StoreChange {
  const confine = (serviceId: string, name: string, labels: Record<string, string>): Confinement | null =>
    createConfinement(view, holder, findStack({ name, labels }), view.services.get(serviceId));
  if (change.kind === 'task' && change.action === 'create') {
    const { object: task } = change;
    const confinement = confine(getSourceServiceId(task), task.service_name, task.service_labels);
    return { ...change, object: { ...task, confinement } };
  }
  if (change.kind !== 'service' || change.action === 'remove') return change;
  const { id, spec } = change.object;
  return { ...change, object: { ...change.object, confinement: confine(id, spec.name, spec.labels) } };
}

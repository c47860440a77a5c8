/** Forecasts what a service's downtime means for visitors: which routes hold their requests, and which fail. */
import { millisToNanos, type Nanos } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import type { AffectedSite } from '../../proto/gen/swarm/v1/AffectedSite.js';
import type { ServiceDowntime } from '../../proto/gen/swarm/v1/ServiceDowntime.js';
import type { Cluster, Route, ServiceSpec } from '../../proto/types.js';
import { LATEST_DEFAULTS } from '../defaults.js';
import { getRouteKey } from '../route/hosts.js';
import { leadsToTasks } from '../route/ports.js';
import { waitsForDependencies } from './dependents.js';

/** Returns for how long the proxy holds a request at most, or 0 if the route holds none. */
export function computeHoldTime(route: Route): Nanos {
  const maxTime = millisToNanos(limits.route_hold_ms);
  return leadsToTasks(route) && !route.hold_off ? Math.min(maxTime, route.idle_timeout || maxTime) : 0;
}

/** Returns the sites of the service that is down. */
export const listOwnSites = (spec: ServiceSpec, { kind }: ServiceDowntime): AffectedSite[] =>
  listSites(spec, (route) => ({ hold: kind === 'held' ? computeHoldTime(route) : 0 }));

/** Returns the sites of a service that needs the one that is down. */
export function listDependentSites(
  spec: ServiceSpec,
  downtime: ServiceDowntime,
  cluster: Pick<Cluster, 'spec'> | undefined,
): AffectedSite[] {
  if (!isExpectedBack(downtime)) return listSites(spec, () => ({}));
  const latest = cluster && { spec: { ...cluster.spec, defaults: LATEST_DEFAULTS } };
  return listSites(spec, (route) =>
    waitsForDependencies(route, cluster)
      ? { hold: computeHoldTime(route) }
      : { needs_defaults: waitsForDependencies(route, latest) },
  );
}

/** The action `drain` stops tasks that can run nowhere else, or that only its deadline has kept from moving first. */
const isExpectedBack = ({ action, reason }: ServiceDowntime): boolean =>
  action === 'drain' ? reason === 'deadline' : action !== 'restore' && reason !== 'no_node_for_copy';

function listSites(spec: ServiceSpec, assess: (route: Route) => Partial<AffectedSite>): AffectedSite[] {
  const failing = { service: spec.name, route: '', hold: 0, needs_defaults: false };
  return [
    ...spec.routes.filter(leadsToTasks).map((route) => ({ ...failing, route: getRouteKey(route), ...assess(route) })),
    ...(spec.endpoint_spec?.ports.length ? [failing] : []),
  ];
}

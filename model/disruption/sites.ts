/** Forecasts what a service's downtime means for visitors: which routes hold their requests, and which fail. */
import { millisToNanos, type Nanos } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import type { AffectedSite } from '../../proto/gen/swarm/v1/AffectedSite.js';
import type { ServiceDowntime } from '../../proto/gen/swarm/v1/ServiceDowntime.js';
import type { Route, ServiceSpec } from '../../proto/types.js';
import { getRouteKey } from '../route/hosts.js';
import { leadsToTasks } from '../route/ports.js';

/** Returns for how long the proxy holds a request at most, or 0 if the route holds none. */
export function computeHoldTime(route: Route): Nanos {
  const maxTime = millisToNanos(limits.route_hold_ms);
  return leadsToTasks(route) && !route.hold_off ? Math.min(maxTime, route.idle_timeout || maxTime) : 0;
}

/** Returns the sites of the service that is down. */
export const listOwnSites = (spec: ServiceSpec, { kind }: ServiceDowntime): AffectedSite[] =>
  listSites(spec, (route) => (kind === 'held' ? computeHoldTime(route) : 0));

/** Returns the sites of a service that needs the one that is down. */
export function listDependentSites(spec: ServiceSpec, downtime: ServiceDowntime): AffectedSite[] {
  return listSites(spec, (route) => (isExpectedBack(downtime) ? computeHoldTime(route) : 0));
}

/** The action `drain` stops tasks that can run nowhere else, or that only its deadline has kept from moving first. */
const isExpectedBack = ({ action, reason }: ServiceDowntime): boolean =>
  action === 'drain' ? reason === 'deadline' : action !== 'restore' && reason !== 'no_node_for_copy';

function listSites(spec: ServiceSpec, computeHold: (route: Route) => Nanos): AffectedSite[] {
  const failing = { service: spec.name, route: '', hold: 0 };
  return [
    ...spec.routes
      .filter(leadsToTasks)
      .map((route) => ({ ...failing, route: getRouteKey(route), hold: computeHold(route) })),
    ...(spec.endpoint_spec?.ports.length ? [failing] : []),
  ];
}

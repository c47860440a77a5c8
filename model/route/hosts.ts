/** The host names of routes. */
import type { Route, Service } from '../../proto/types.js';

/** Returns the hosts of the service's present and previous specification. */
export const claimedHosts = ({ spec, previous_spec: previous }: Service): string[] => [
  ...new Set([...spec.routes, ...(previous?.routes ?? [])].map(({ host }) => host)),
];

/** Returns the routes that are served for the host. All of them agree on its certificate. */
export const routesAt = (host: string, services: { byRouteHost(host: string): Iterable<Service> }): Route[] =>
  [...services.byRouteHost(host)].flatMap(({ spec }) => spec.routes.filter((route) => route.host === host));

/** The host names of routes, and the route that a request gets. */
import type { Route, Service } from '../../proto/types.js';

export const isWildcard = (host: string): boolean => host.startsWith('*.');

/** Returns the wildcard that stands for this host: "*.example.com" for "shop.example.com". */
export const wildcardOf = (host: string): string => host.replace(/^[^.]*/, '*');

/** Whether both get requests for a common name. */
export const hostsOverlap = (a: string, b: string): boolean => a === b || a === wildcardOf(b) || b === wildcardOf(a);

/** Single labels, and the endings that are kept for private networks. */
const PRIVATE = /^[^.]*$|\.(internal|local|localhost|home\.arpa|lan|home|corp)$/;

/** Whether no public authority signs a certificate for the host. */
export const isPrivateHost = (host: string): boolean => PRIVATE.test(host);

/** Returns "shop.example.com/api". No two routes of a cluster have the same. */
export const routeKey = ({ host, path }: Pick<Route, 'host' | 'path'>): string => host + path;

/** Returns what visitors type: "https://shop.example.com/api". */
export const routeUrl = (route: Route): string => `${route.tls === 'none' ? 'http' : 'https'}://${routeKey(route)}`;

/** Returns the routes that the proxies have. Those of the specification may still wait for their release. */
export const servedRoutes = ({ spec, former_routes: former }: Service): Route[] =>
  (former?.are_served ? former : spec).routes;

/** Returns the hosts of the service's present and previous specification, and of its former routes. */
export const claimedHosts = ({ spec, previous_spec: previous, former_routes: former }: Service): string[] => [
  ...new Set([...spec.routes, ...(previous?.routes ?? []), ...(former?.routes ?? [])].map(({ host }) => host)),
];

const PRECEDENCE: readonly Route['tls'][] = ['secret', 'acme', 'internal', 'none'];

/**
 * Returns the routes that are served for the host. The first one decides on its certificate. They disagree only while
 * users change that, one service after the other.
 */
export const routesAt = (host: string, services: { byRouteHost(host: string): Iterable<Service> }): Route[] =>
  [...services.byRouteHost(host)]
    .flatMap((service) => servedRoutes(service).filter((route) => route.host === host))
    .sort(byPrecedence);

const byPrecedence = (a: Route, b: Route): number =>
  PRECEDENCE.indexOf(a.tls) - PRECEDENCE.indexOf(b.tls) || (a.path < b.path ? -1 : 1);

/**
 * Returns the route with the longest path that matches. A wildcard counts only for hosts without routes of their own.
 * `routesOf`: returns those of one host, or of one wildcard.
 */
export function routeFor(host: string, path: string, routesOf: (host: string) => readonly Route[]): Route | undefined {
  const own = routesOf(host);
  return (own.length > 0 ? own : routesOf(wildcardOf(host)))
    .filter((route) => `${path}/`.startsWith(`${route.path}/`))
    .sort((a, b) => b.path.length - a.path.length)[0];
}

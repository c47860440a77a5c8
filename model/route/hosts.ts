/**
 * The host names of HTTP routes, and the matching of a request to a route. Like an Ingress rule, a route sends the
 * requests for a host and a path to a service, through each node's reverse proxy. A service's `former_routes` are those
 * from before a deploy that changes them, and are kept until that deploy has succeeded.
 */
import type { Route, Service } from '../../proto/types.js';

export const isWildcard = (host: string): boolean => host.startsWith('*.');

/** Returns the wildcard that matches this host: "*.example.com" for "shop.example.com". */
export const toWildcardHost = (host: string): string => host.replace(/^[^.]*/, '*');

/** Whether some host name matches both `a` and `b`. */
export const hostsOverlap = (a: string, b: string): boolean =>
  a === b || a === toWildcardHost(b) || b === toWildcardHost(a);

/** Single labels, and the suffixes that are reserved for private networks. */
const PRIVATE_HOST_PATTERN = /^[^.]*$|\.(internal|local|localhost|home\.arpa|lan|home|corp)$/;

/** Whether no public authority signs a certificate for the host. */
export const isPrivateHost = (host: string): boolean => PRIVATE_HOST_PATTERN.test(host);

/** Returns "shop.example.com/api". The key is unique within a cluster. */
export const getRouteKey = ({ host, path }: Pick<Route, 'host' | 'path'>): string => host + path;

/** Returns what visitors type: "https://shop.example.com/api". */
export const formatRouteUrl = (route: Route): string =>
  `${route.tls === 'none' ? 'http' : 'https'}://${getRouteKey(route)}`;

/**
 * Returns the routes that the proxies currently serve. While a deploy is in progress, these may still be the former
 * routes (`are_served`).
 */
export const getServedRoutes = ({ spec, former_routes: former }: Service): Route[] =>
  (former?.are_served ? former : spec).routes;

/** Returns the hosts of the service's current and previous specification, and of its former routes. */
export const listClaimedHosts = ({ spec, previous_spec: previous, former_routes: former }: Service): string[] => [
  ...new Set([...spec.routes, ...(previous?.routes ?? []), ...(former?.routes ?? [])].map(({ host }) => host)),
];

/**
 * Where a route's certificate comes from: a user's secret, an ACME authority, the cluster's own CA, or nowhere (plain
 * HTTP).
 */
const TLS_PRECEDENCE: readonly Route['tls'][] = ['secret', 'acme', 'internal', 'none'];

/**
 * Returns the routes that are served for the host. They are sorted by their TLS setting, and the first one determines
 * the host's certificate. Their settings differ only while users change that setting one service at a time.
 */
export const listHostRoutes = (host: string, services: { byRouteHost(host: string): Iterable<Service> }): Route[] =>
  [...services.byRouteHost(host)]
    .flatMap((service) => getServedRoutes(service).filter((route) => route.host === host))
    .sort(compareByTlsPrecedence);

const compareByTlsPrecedence = (a: Route, b: Route): number =>
  TLS_PRECEDENCE.indexOf(a.tls) - TLS_PRECEDENCE.indexOf(b.tls) || (a.path < b.path ? -1 : 1);

/**
 * Returns the route with the longest path that matches. A wildcard counts only for hosts without routes of their own.
 * `getHostRoutes` returns the routes of one host or wildcard.
 */
export function matchRoute(
  host: string,
  path: string,
  getHostRoutes: (host: string) => readonly Route[],
): Route | undefined {
  const exactRoutes = getHostRoutes(host);
  return (exactRoutes.length > 0 ? exactRoutes : getHostRoutes(toWildcardHost(host)))
    .filter((route) => `${path}/`.startsWith(`${route.path}/`))
    .sort((a, b) => b.path.length - a.path.length)[0];
}

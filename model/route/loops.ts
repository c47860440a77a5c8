/**
 * Finds redirect loops among HTTP routes. A route is a host name and a path, whose requests go to a service or are
 * redirected. Pure.
 */
import type { Route } from '../../proto/types.js';
import { parseRedirectTarget } from './check.js';
import { matchRoute, getRouteKey } from './hosts.js';

/** Browsers give up after 20. */
const REDIRECTS_MAX = 20;

/**
 * Follows the route's redirect, and describes the loop if there is one. `getHostRoutes` returns all routes of a host.
 */
export function findRedirectLoop(start: Route, getHostRoutes: (host: string) => readonly Route[]): string | undefined {
  const chain: Route[] = [];
  let path = start.path;
  for (let route: Route | undefined = start; route;) {
    const isRepeated = chain.includes(route);
    chain.push(route);
    if (isRepeated || chain.length > REDIRECTS_MAX)
      return `its redirect leads in a circle: ${chain.map(getRouteKey).join(' > ')}`;
    const target = parseRedirectTarget(route.redirect);
    if (!target || ![undefined, 80, 443].includes(target.port)) break;
    path = target.path + path;
    route = matchRoute(target.host, path, getHostRoutes);
  }
  return undefined;
}

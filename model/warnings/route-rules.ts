/**
 * Risks to the access rules of HTTP routes: ways to bypass them, and changes that drop them. A route sends the
 * requests for a host and a path to a port of a service, through the reverse proxy. It is "private" if it admits only
 * some networks (`allow`) or passwords (`users`), and "guarded" if it is private or has a rate limit (`rate`). A
 * route's key is its host and path.
 */
import { formatShortList } from '../../lib/short-list.js';
import { isSameMessage } from '../../proto/objects.js';
import type { PortConfig, Route, ServiceSpec } from '../../proto/types.js';
import type { ClusterAccess } from '../cluster-access.js';
import { isLoopback } from '../network/reach.js';
import { createQuestion } from '../questions/question.js';
import { matchRoute, getRouteKey } from '../route/hosts.js';
import { leadsToTasks } from '../route/ports.js';
import { isGuardedRoute, isPrivateRoute, getBackendPath } from '../route/rules.js';
import type { ProposedChanges } from './proposal.js';
import type { Risk } from './risk.js';
import { createWarning } from './warning.js';

/** Finds only what the change adds. A way around a mere rate limit exposes nothing. */
export function listRuleBypassRisks({ services }: Pick<ProposedChanges, 'services'>): Risk[] {
  return services.flatMap(({ spec, before }) => {
    const known = before ? listBypasses(before) : [];
    return listBypasses(spec)
      .filter(({ text, exposes }) => !known.some((old) => old.text === text && (old.exposes || !exposes)))
      .map(({ key, text, exposes }) =>
        exposes
          ? createQuestion('ROUTE_EXPOSED', [key], `${spec.name}: ${text}`)
          : createWarning('rate_limit_bypassed', `${spec.name}: ${text}`),
      );
  });
}

function listBypasses({ routes, endpoint_spec }: ServiceSpec): { key: string; text: string; exposes: boolean }[] {
  const published = (endpoint_spec?.ports ?? []).filter(isOpenToVisitors);
  const open = routes.filter((route) => !isPrivateRoute(route));
  return routes.filter(isGuardedRoute).flatMap((route) => {
    const [key, isPrivate] = [getRouteKey(route), isPrivateRoute(route)];
    const byPorts = published
      .filter(({ target_port }) => target_port === route.port)
      .map(
        ({ published_port: port }) =>
          `its published port ${port || route.port} bypasses the rules of ${key}. Remove the port, or publish it at 127.0.0.1`,
      );
    const others = isPrivate ? open.filter((other) => reachesSamePages(other, route)).map(getRouteKey) : [];
    const exposures = [
      ...(others.length > 0 ? [`${formatShortList(others)} reaches the same pages as ${key}, without its rules`] : []),
      ...describeUninheritedRules(route, routes),
      ...(route.users && route.tls === 'none'
        ? [`passwords for ${key} travel in plain text, since it has no TLS`]
        : []),
    ];
    return [
      ...byPorts.map((text) => ({ key, text, exposes: isPrivate })),
      ...exposures.map((text) => ({ key, text, exposes: true })),
    ];
  });
}

/**
 * Says if a route lacks rules of the route above it (same host, shorter path), since routes do not inherit rules. The
 * caller asks only about guarded routes: a route without any rules below a private route is a deliberate exception, but
 * a route with rules of its own looks as if they were added to its parent's rules.
 */
function describeUninheritedRules(route: Route, routes: readonly Route[]): string[] {
  const others = routes.filter((other) => other !== route);
  const parent = matchRoute(route.host, route.path, (host) => others.filter((other) => other.host === host));
  if (parent?.host !== route.host) return [];
  const lost = listLostRules(parent, route).filter((key) => key !== '"rate"');
  return lost.length > 0
    ? [
        `${getRouteKey(route)} is served without ${lost.join(' and ')} of ${getRouteKey(parent)}. To keep a rule, repeat it`,
      ]
    : [];
}

const isOpenToVisitors = ({ protocol, host_ip }: PortConfig): boolean => protocol === 'tcp' && !isLoopback(host_ip);

/**
 * Whether the open route gives access to the pages of the guarded route, judged by the paths that the tasks receive. On
 * the same host, that needs equal paths, since the proxy keeps other paths apart. On another host, a parent path
 * suffices. But if the guarded route covers its whole host, the other host is assumed to be another site.
 */
function reachesSamePages(open: Route, guarded: Route): boolean {
  const [openPath, guardedPath] = [getBackendPath(open), getBackendPath(guarded)];
  if (open.port !== guarded.port) return false;
  return open.host === guarded.host
    ? openPath === guardedPath
    : guarded.path !== '' && `${guardedPath}/`.startsWith(`${openPath}/`);
}

const RULE_PREDICATES: Readonly<Record<string, (route: Route) => boolean>> = {
  allow: ({ allow }) => allow.length > 0,
  users: ({ users }) => users !== null,
  rate: ({ rate }) => rate !== null,
};

const listLostRules = (previous: Route, next: Route): string[] =>
  Object.entries(RULE_PREDICATES).flatMap(([key, hasRule]) => (hasRule(previous) && !hasRule(next) ? `"${key}"` : []));

/**
 * Finds the rules that a change drops. A route may lose a rule unnoticed: it is redefined without the rule, or a
 * route with a shorter path gets its requests.
 */
export async function listDroppedRuleRisks(
  { services: all, removed = [] }: Pick<ProposedChanges, 'services' | 'removed'>,
  { cluster, call }: ClusterAccess<'listRoutes'>,
): Promise<Risk[]> {
  const services = all.filter(({ spec, before }) => !isSameMessage(spec.routes, before?.routes ?? []));
  // A renamed service takes over the routes of a removed one.
  const stored = removed.length > 0 && services.length > 0 ? (await cluster.listRoutes({}, call)).routes : [];
  const guarded = [
    ...services.flatMap(({ spec, before }) => (before?.routes ?? []).map((route) => ({ name: spec.name, route }))),
    ...stored.flatMap(({ service_name: name, route }) => (removed.includes(name) ? { name, route } : [])),
  ].filter(({ route }) => isGuardedRoute(route));
  if (guarded.length === 0) return [];
  const byHost = Map.groupBy(
    services.flatMap(({ spec }) => spec.routes),
    ({ host }) => host,
  );
  return guarded.flatMap(({ name, route }): Risk[] => {
    const next = matchRoute(route.host, route.path, (host) => byHost.get(host) ?? []);
    if (!next || !leadsToTasks(next)) return [];
    const lost = listLostRules(route, next);
    if (lost.length === 0) return [];
    const text = `${name}: ${getRouteKey(route)} is served without ${lost.join(' and ')} from now on`;
    return lost.join() === '"rate"'
      ? [createWarning('rate_limit_dropped', text)]
      : [createQuestion('ROUTE_EXPOSED', [getRouteKey(route)], text)];
  });
}

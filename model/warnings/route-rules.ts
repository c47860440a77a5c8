/**
 * Warnings about the access rules of routes (`allow`, `users`, `rate`): ways to bypass them, and changes that drop
 * them.
 */
import { groupBy } from '../../lib/group-by.js';
import { naturalOrder } from '../../lib/human.js';
import { collect } from '../../lib/listing.js';
import { someOf } from '../../lib/some-of.js';
import type { PortConfig, Route, ServiceSpec } from '../../proto/types.js';
import type { ClusterAccess } from '../cluster-access.js';
import { isLoopback } from '../network/reach.js';
import { nodeName } from '../node/name.js';
import { routeFor, routeKey } from '../route/hosts.js';
import { knowsRules } from '../route/maintenance.js';
import { leadsToTasks } from '../route/ports.js';
import { hasRules, isGuarded, isPrivate, pathAtTasks } from '../route/rules.js';
import { runsProxy } from '../route/settings.js';
import type { Proposal } from './proposal.js';

export function bypassWarnings({ name, routes, endpoint_spec }: ServiceSpec): string[] {
  const published = (endpoint_spec?.ports ?? []).filter(isOpenToVisitors);
  const open = routes.filter((route) => !isPrivate(route));
  const texts = routes.filter(isGuarded).flatMap((route) => {
    const key = routeKey(route);
    const ports = published.filter(({ target_port }) => target_port === route.port);
    const others = isPrivate(route) ? open.filter((other) => reachesSame(other, route)).map(routeKey) : [];
    return [
      ...ports.map(
        ({ published_port: port }) =>
          `its published port ${port || route.port} bypasses the rules of ${key}. Remove the port, or publish it at 127.0.0.1`,
      ),
      ...(others.length > 0 ? [`${someOf(others)} reaches the same pages as ${key}, without its rules`] : []),
      ...uninheritedRules(route, routes),
      ...(route.users && route.tls === 'none'
        ? [`passwords for ${key} travel in plain text, since it has no TLS`]
        : []),
    ];
  });
  return texts.map((text) => `${name}: ${text}`);
}

/**
 * Routes do not inherit rules. A route without any rules below a private route is a deliberate exception. But a route
 * with its own rules looks as if it added to those of its parent.
 */
function uninheritedRules(route: Route, routes: readonly Route[]): string[] {
  const others = routes.filter((other) => other !== route);
  const above = routeFor(route.host, route.path, (host) => others.filter((other) => other.host === host));
  if (above?.host !== route.host) return [];
  const lost = lostRules(above, route).filter((key) => key !== '"rate"');
  return lost.length > 0
    ? [`${routeKey(route)} is served without ${lost.join(' and ')} of ${routeKey(above)}. To keep a rule, repeat it`]
    : [];
}

const isOpenToVisitors = ({ protocol, host_ip }: PortConfig): boolean => protocol === 'tcp' && !isLoopback(host_ip);

/**
 * Whether the open route gives access to the pages of the guarded route. Within one host, the proxy keeps paths apart.
 * If a whole host is private, another host is assumed to be another site.
 */
function reachesSame(open: Route, guarded: Route): boolean {
  const [outer, inner] = [pathAtTasks(open), pathAtTasks(guarded)];
  if (open.port !== guarded.port) return false;
  return open.host === guarded.host ? outer === inner : guarded.path !== '' && `${inner}/`.startsWith(`${outer}/`);
}

const GUARDS: Readonly<Record<string, (route: Route) => boolean>> = {
  allow: ({ allow }) => allow.length > 0,
  users: ({ users }) => users !== null,
  rate: ({ rate }) => rate !== null,
};

const lostRules = (had: Route, next: Route): string[] =>
  Object.entries(GUARDS).flatMap(([key, has]) => (has(had) && !has(next) ? `"${key}"` : []));

/**
 * A route may lose a rule unnoticed: it is redefined without the rule, or a route with a shorter path gets its
 * requests.
 */
export function droppedRuleWarnings({ services }: Proposal): string[] {
  const guarded = services.flatMap(({ spec, before }) =>
    (before?.routes.filter(isGuarded) ?? []).map((route) => ({ name: spec.name, route })),
  );
  if (guarded.length === 0) return [];
  const byHost = groupBy(
    services.flatMap(({ spec }) => spec.routes),
    ({ host }) => host,
  );
  return guarded.flatMap(({ name, route }) => {
    const next = routeFor(route.host, route.path, (host) => byHost.get(host) ?? []);
    if (!next || !leadsToTasks(next)) return [];
    const lost = lostRules(route, next);
    return lost.length > 0 ? `${name}: ${routeKey(route)} is served without ${lost.join(' and ')} from now on` : [];
  });
}

export async function oldProxyWarnings(
  { services }: Proposal,
  { cluster, call }: ClusterAccess<'listNodes'>,
): Promise<string[]> {
  const names = services.filter(({ spec }) => spec.routes.some(hasRules)).map(({ spec }) => spec.name);
  if (names.length === 0) return [];
  const nodes = await collect((await cluster.listNodes({ filters: {} }, call)).nodes);
  const old = nodes
    .filter((node) => runsProxy(node) && !knowsRules(node))
    .map(nodeName)
    .sort(naturalOrder);
  const text = `swarm-ts is too old for rules on ${someOf(old)}, so all its routes answer 503 there. Use "swarm upgrade"`;
  return old.length > 0 ? names.map((name) => `${name}: ${text}`) : [];
}

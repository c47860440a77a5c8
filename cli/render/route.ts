/**
 * Renders HTTP routes and the state of the nodes' reverse proxies, for `swarm route ls` and the end of a deploy. A
 * route is "closed" if proxies answer its requests with 503.
 */
import { parseTime, type Millis } from '../../lib/clock.js';
import { groupBy } from '../../lib/group-by.js';
import { humanDuration } from '../../lib/human.js';
import { someOf } from '../../lib/some-of.js';
import type { RouteList, RouteState } from '../../model/cluster-api.js';
import { isWildcard, routeKey, routeUrl } from '../../model/route/hosts.js';
import { leadsToTasks } from '../../model/route/ports.js';
import { reportedTrouble } from '../../model/route/proxy-trouble.js';
import { rulesInWords } from '../../model/route/rules.js';
import type { ProxyReport } from '../../proto/gen/swarm/v1/ProxyReport.js';
import type { Column } from './list.js';

const targetOf = ({ route, service_name }: RouteState): string =>
  leadsToTasks(route) ? `${service_name}:${route.port}` : `redirect to ${route.redirect}`;

const tasksOf = ({ route, tasks_serving, tasks_wanted }: RouteState): string =>
  leadsToTasks(route) ? `${tasks_serving}/${tasks_wanted}` : '';

function certificateOf({ certificate }: RouteState, now: Millis): string {
  if (!certificate) return 'none';
  const { state, not_after } = certificate;
  if (state === 'pending' || state === 'expired') return state;
  return `${state}, ${humanDuration(parseTime(not_after) - now).toLowerCase()} left`;
}

/** Shortens the list of allowed networks, which would otherwise push the ERROR column out of sight. */
const rulesOf = ({ route }: RouteState): string =>
  rulesInWords({
    ...route,
    allow: route.allow.length > 2 ? [route.allow[0] ?? '', `+${route.allow.length - 1}`] : route.allow,
  }).join(' ');

const isInMaintenance = ({ maintenance }: RouteList, { route }: RouteState): boolean =>
  maintenance.some(({ host }) => host === route.host);

export const routeColumns = (list: RouteList, now: Millis): Column<RouteState>[] => [
  { key: 'ID', header: 'ID', value: ({ route }) => routeKey(route), extra: true },
  { key: 'Host', header: 'HOST', value: ({ route }) => route.host },
  { key: 'Path', header: 'PATH', value: ({ route }) => route.path || '/' },
  { key: 'Service', header: 'SERVICE', value: ({ service_name }) => service_name },
  { key: 'Port', header: 'PORT', value: ({ route }) => String(route.port || '') },
  { key: 'Redirect', header: 'REDIRECT', value: ({ route }) => route.redirect, extra: true },
  {
    key: 'Tasks',
    header: 'TASKS',
    value: tasksOf,
    cell: (one) => (isInMaintenance(list, one) ? 'maintenance' : tasksOf(one) || targetOf(one)),
  },
  {
    key: 'Certificate',
    header: 'CERTIFICATE',
    value: ({ certificate }) => certificate?.state ?? 'none',
    cell: (one) => certificateOf(one, now),
  },
  {
    key: 'Rules',
    header: 'RULES',
    value: ({ route }) => rulesInWords(route).join(' '),
    cell: rulesOf,
    extra: list.routes.every((one) => rulesOf(one) === ''),
  },
  {
    key: 'Error',
    header: 'ERROR',
    value: ({ closed, certificate }) => (closed ? `closed: ${closed}` : (certificate?.problem ?? '')),
  },
  { key: 'Maintenance', header: 'MAINTENANCE', value: (one) => isInMaintenance(list, one), extra: true },
  { key: 'URL', header: 'URL', value: ({ route }) => routeUrl(route), extra: true },
  { key: 'Stack', header: 'STACK', value: ({ stack }) => stack, extra: true },
  { key: 'TLS', header: 'TLS', value: ({ route }) => route.tls, extra: true },
  { key: 'Issuer', header: 'ISSUER', value: ({ certificate }) => certificate?.issuer ?? '', extra: true },
  { key: 'Expires', header: 'EXPIRES', value: ({ certificate }) => certificate?.not_after ?? '', extra: true },
  { key: 'NextTry', header: 'NEXT TRY', value: ({ certificate }) => certificate?.next_attempt ?? '', extra: true },
];

export const maintenanceNotes = (maintenance: RouteList['maintenance'], now: Millis): string[] =>
  maintenance.map(({ host, since }) => {
    const time = humanDuration(now - parseTime(since)).toLowerCase();
    return `${host} has been in maintenance for ${time}. To end it: swarm route maintenance off ${host.replace(/^\*.*/, "'$&'")}`;
  });

/** Names the services whose routes are closed on nodes with an older version. */
export function closedNotes(routes: readonly RouteState[]): string[] {
  const closed = routes.filter(({ closed_on }) => closed_on.length > 0);
  const [nodes, services] = [closed[0]?.closed_on, new Set(closed.map(({ service_name }) => service_name))];
  const why = 'swarm-ts is too old there for rules and maintenance pages. Use "swarm upgrade"';
  return nodes ? [`On ${someOf(nodes)}, all routes of ${someOf([...services])} answer 503: ${why}`] : [];
}

/** Returns one line for each distinct problem, with the nodes that have it. */
export function proxyNotes(proxies: readonly ProxyReport[]): string[] {
  return [...groupBy(proxies, troubleOf)].flatMap(([trouble, nodes]) =>
    trouble === '' ? [] : [`On ${someOf(nodes.map(placeOf))}, ${trouble}`],
  );
}

const placeOf = ({ node_name, addr }: ProxyReport): string => (addr === '' ? node_name : `${node_name} (${addr})`);

function troubleOf({ status, absence }: ProxyReport): string {
  if (!status) return `no proxy can be relied on: ${absence}. DNS should not lead there`;
  const trouble = reportedTrouble(status);
  if (trouble) return `the proxy ${trouble.what}${trouble.why && `: ${trouble.why}`}`;
  return status.state === 'starting' ? 'the proxy is still starting' : '';
}

const ROUTES_TOLD_MAX = 10;

/** Returns the last lines of a deploy: where its routes are served, and what they still wait for. */
export function servedNotes({ routes, proxies, maintenance }: RouteList, now: Millis): string[] {
  const told = routes.slice(0, ROUTES_TOLD_MAX);
  const more = routes.length - told.length;
  const hosts = new Set(routes.map(({ route }) => route.host));
  const waits = [
    ...new Set(told.flatMap(({ dns_advice }) => dns_advice || [])),
    ...new Set(told.flatMap(certificateNote)),
    ...told.flatMap(({ route, closed }) => (closed ? `${routeKey(route)} is closed: ${closed}` : [])),
    ...maintenanceNotes(
      maintenance.filter(({ host }) => hosts.has(host)),
      now,
    ),
    ...closedNotes(routes),
    ...proxyNotes(proxies),
  ];
  const serving = proxies.filter(
    ({ status, node_name }) =>
      status?.state === 'serving' && !routes.some(({ closed_on }) => closed_on.includes(node_name)),
  );
  return [
    ...told.map((one) => `Route ${routeUrl(one.route)} -> ${targetOf(one)}`),
    ...(more > 0 ? [`… and ${more} more`] : []),
    ...(serving.length > 0 ? [`Served on ${someOf(serving.map(placeOf))}`] : []),
    ...waits,
    ...(waits.length + more > 0 ? ['Use "swarm route ls" to see the present state'] : []),
  ];
}

function certificateNote({ route: { host, tls }, certificate }: RouteState): string[] {
  if (!certificate || certificate.state === 'valid') return [];
  const { state, problem } = certificate;
  const need = isWildcard(host) ? 'the swarm has a DNS credential for it' : 'DNS leads this name to the nodes';
  const usual = state === 'pending' && tls === 'acme' ? `it comes once ${need}` : '';
  const why = problem || usual;
  return [`The certificate of ${host} is ${state}${why && `: ${why}`}`];
}

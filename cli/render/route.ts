/**
 * Renders HTTP routes and the state of the nodes' reverse proxies, for `swarm route ls` and the end of a deploy. A
 * route maps a host name and URL path to a service or a redirect. A route is closed if proxies refuse its requests,
 * and `closed` is the reason. A route's "rules" are options such as allowed networks.
 */
import { parseTime, type Millis } from '../../lib/clock.js';
import { formatHumanDuration } from '../../lib/human.js';
import { formatShortList } from '../../lib/short-list.js';
import type { RouteList, RouteState } from '../../model/cluster-api.js';
import { isWildcard, getRouteKey, formatRouteUrl } from '../../model/route/hosts.js';
import { leadsToTasks } from '../../model/route/ports.js';
import { toProxyProblem } from '../../model/route/proxy-problem.js';
import { formatRuleOptions } from '../../model/route/rules.js';
import type { ProxyReport } from '../../proto/gen/swarm/v1/ProxyReport.js';
import type { ListColumn } from './list.js';

/** Returns where a route sends requests: a service's port, or a redirect. */
const formatTarget = ({ route, service_name }: RouteState): string =>
  leadsToTasks(route) ? `${service_name}:${route.port}` : `redirect to ${route.redirect}`;

const formatTaskCount = ({ route, tasks_serving, tasks_wanted }: RouteState): string =>
  leadsToTasks(route) ? `${tasks_serving}/${tasks_wanted}` : '';

function formatCertificate({ certificate }: RouteState, now: Millis): string {
  if (!certificate) return 'none';
  const { state, not_after } = certificate;
  if (state === 'pending' || state === 'expired') return state;
  return `${state}, ${formatHumanDuration(parseTime(not_after) - now).toLowerCase()} left`;
}

/** Shortens the list of allowed networks, which would otherwise push the ERROR column out of sight. */
const formatShortRules = ({ route }: RouteState): string =>
  formatRuleOptions({
    ...route,
    allow: route.allow.length > 2 ? [route.allow[0] ?? '', `+${route.allow.length - 1}`] : route.allow,
  }).join(' ');

const isInMaintenance = ({ maintenance }: RouteList, { route }: RouteState): boolean =>
  maintenance.some(({ host }) => host === route.host);

/**
 * A column with `extra` is not in the default table, but --format can show it. `cell`, if given, replaces `value` in
 * the table.
 */
export const buildRouteColumns = (list: RouteList, now: Millis): ListColumn<RouteState>[] => [
  { key: 'ID', header: 'ID', value: ({ route }) => getRouteKey(route), extra: true },
  { key: 'Host', header: 'HOST', value: ({ route }) => route.host },
  { key: 'Path', header: 'PATH', value: ({ route }) => route.path || '/' },
  { key: 'Service', header: 'SERVICE', value: ({ service_name }) => service_name },
  { key: 'Port', header: 'PORT', value: ({ route }) => String(route.port || '') },
  { key: 'Redirect', header: 'REDIRECT', value: ({ route }) => route.redirect, extra: true },
  {
    key: 'Tasks',
    header: 'TASKS',
    value: formatTaskCount,
    cell: (row) => (isInMaintenance(list, row) ? 'maintenance' : formatTaskCount(row) || formatTarget(row)),
  },
  {
    key: 'Certificate',
    header: 'CERTIFICATE',
    value: ({ certificate }) => certificate?.state ?? 'none',
    cell: (row) => formatCertificate(row, now),
  },
  {
    key: 'Rules',
    header: 'RULES',
    value: ({ route }) => formatRuleOptions(route).join(' '),
    cell: formatShortRules,
    extra: list.routes.every((row) => formatShortRules(row) === ''),
  },
  {
    key: 'Error',
    header: 'ERROR',
    value: ({ closed, certificate }) => (closed ? `closed: ${closed}` : (certificate?.problem ?? '')),
  },
  { key: 'Maintenance', header: 'MAINTENANCE', value: (row) => isInMaintenance(list, row), extra: true },
  { key: 'URL', header: 'URL', value: ({ route }) => formatRouteUrl(route), extra: true },
  { key: 'Stack', header: 'STACK', value: ({ stack }) => stack, extra: true },
  { key: 'TLS', header: 'TLS', value: ({ route }) => route.tls, extra: true },
  { key: 'Issuer', header: 'ISSUER', value: ({ certificate }) => certificate?.issuer ?? '', extra: true },
  { key: 'Expires', header: 'EXPIRES', value: ({ certificate }) => certificate?.not_after ?? '', extra: true },
  { key: 'NextTry', header: 'NEXT TRY', value: ({ certificate }) => certificate?.next_attempt ?? '', extra: true },
];

/** Returns a line for each host name that is in maintenance, for which the proxies serve a maintenance page. */
export const listMaintenanceNotes = (maintenance: RouteList['maintenance'], now: Millis): string[] =>
  maintenance.map(({ host, since }) => {
    const time = formatHumanDuration(now - parseTime(since)).toLowerCase();
    return `${host} has been in maintenance for ${time}. To end it: swarm route maintenance off ${host.replace(/^\*.*/, "'$&'")}`;
  });

/** Returns one line for each distinct problem, with the nodes that have it. */
export function listProxyNotes(proxies: readonly ProxyReport[]): string[] {
  return [...Map.groupBy(proxies, describeProxyProblem)].flatMap(([problem, nodes]) =>
    problem === '' ? [] : [`On ${formatShortList(nodes.map(formatProxyNode))}, ${problem}`],
  );
}

const formatProxyNode = ({ node_name, addr }: ProxyReport): string =>
  addr === '' ? node_name : `${node_name} (${addr})`;

/** Returns "" if the node's proxy works. `absence` is the reason why a node has no proxy status, such as being down. */
function describeProxyProblem({ status, absence }: ProxyReport): string {
  if (!status) return `no proxy can be relied on: ${absence}. DNS should not lead there`;
  const problem = toProxyProblem(status);
  if (problem) return `the proxy ${problem.summary}${problem.reason && `: ${problem.reason}`}`;
  return status.state === 'starting' ? 'the proxy is still starting' : '';
}

const ROUTES_LISTED_MAX = 10;

/** Returns the last lines of a deploy: where its routes are served, and what they still wait for. */
export function listDeployRouteNotes(
  { routes, proxies, maintenance }: RouteList,
  now: Millis,
  { onlyIfPending = false } = {},
): string[] {
  const listed = routes.slice(0, ROUTES_LISTED_MAX);
  const omittedCount = routes.length - listed.length;
  const hosts = new Set(routes.map(({ route }) => route.host));
  const pendingNotes = [
    ...new Set(listed.flatMap(({ dns_advice }) => dns_advice || [])),
    ...new Set(listed.flatMap(listCertificateNotes)),
    ...listed.flatMap(({ route, closed }) => (closed ? `${getRouteKey(route)} is closed: ${closed}` : [])),
    ...listMaintenanceNotes(
      maintenance.filter(({ host }) => hosts.has(host)),
      now,
    ),
    ...listProxyNotes(proxies),
  ];
  if (onlyIfPending && pendingNotes.length === 0) return [];
  const serving = proxies.filter(({ status }) => status?.state === 'serving');
  return [
    ...listed.map((row) => `Route ${formatRouteUrl(row.route)} -> ${formatTarget(row)}`),
    ...(omittedCount > 0 ? [`… and ${omittedCount} more`] : []),
    ...(serving.length > 0 ? [`Served on ${formatShortList(serving.map(formatProxyNode))}`] : []),
    ...pendingNotes,
    ...(pendingNotes.length + omittedCount > 0 ? ['Use "swarm route ls" to see the present state'] : []),
  ];
}

function listCertificateNotes({ route: { host, tls }, certificate }: RouteState): string[] {
  if (!certificate || certificate.state === 'valid') return [];
  const { state, problem } = certificate;
  const precondition = isWildcard(host) ? 'the swarm has a DNS credential for it' : 'DNS leads this name to the nodes';
  const defaultReason = state === 'pending' && tls === 'acme' ? `it comes once ${precondition}` : '';
  const reason = problem || defaultReason;
  return [`The certificate of ${host} is ${state}${reason && `: ${reason}`}`];
}

/**
 * Normalizes and validates the HTTP routes of one service. Like an Ingress rule, a route sends the requests for a host
 * and a path to a port of the tasks, or redirects them. Users write routes in `ServiceSpec.routes`, or as text in the
 * service label `swarm-ts.route` (the route label). A route may name secrets, for its certificate or its basic-auth
 * users. A deploy stores each new content of a secret as a version, with names such as "cert" and "cert.v2". Pure.
 */
import type { Route, ServiceSpec } from '../../proto/types.js';
import { ROUTE_LABEL } from '../labels.js';
import { isVersionName } from '../stack/payload-versions.js';
import { findRouteProblem } from './check.js';
import { getRouteKey } from './hosts.js';
import { leadsToTasks, listTcpTargetPorts } from './ports.js';
import { mapRouteSecrets, listRouteSecrets, type SecretIdentity } from './secrets.js';
import { formatRoute, parseRoutes } from './syntax.js';

/**
 * Returns the specification with normalized routes, including those of the label. Managers only store this form, and
 * clients apply it before they compare with a stored spec. Idempotent. Throws INVALID_ROUTE for an invalid label.
 */
export function withAllRoutes(spec: ServiceSpec): ServiceSpec {
  const label = spec.labels[ROUTE_LABEL];
  if (label === undefined && spec.routes.length === 0) return spec;
  return { ...spec, routes: mergeRoutes(spec.routes, label, listTcpTargetPorts(spec.endpoint_spec?.ports ?? [])) };
}

/**
 * Returns the routes, with those that came from the route label replaced by the routes in the label's current value.
 * Also fills in missing ports, and sorts. `targetPorts` are the ports at which the tasks are known to listen. Throws
 * INVALID_ROUTE for an invalid label.
 */
export function mergeRoutes(
  routes: readonly Route[],
  label: string | undefined,
  targetPorts: readonly number[],
): Route[] {
  const previousLabelRoutes = routes.filter(({ from_label }) => from_label);
  const labelRoutes = parseRoutes(label ?? '').map((route) => ({
    ...withKnownSecrets(previousLabelRoutes, route),
    from_label: true,
  }));
  const all = withInferredPort([...routes.filter(({ from_label }) => !from_label), ...labelRoutes], targetPorts);
  // Drop duplicates. A stack file that is written for both Docker and swarm-ts may have a route twice.
  const duplicates = Map.groupBy(all, (route) =>
    formatRoute(mapRouteSecrets(route, (secret) => ({ secret_name: getSecretBaseName(secret) }))),
  );
  return [...duplicates.values()].flatMap((same) => same.slice(0, 1)).sort(compareByHostAndPath);
}

export const compareByHostAndPath = (a: Route, b: Route): number =>
  a.host === b.host ? Number(a.path > b.path) - Number(a.path < b.path) : a.host < b.host ? -1 : 1;

/**
 * Returns the route with the ids and versions of its secrets, copied from the label's previous routes. The label itself
 * has only a secret's name. The version was chosen by a deploy, and the id was looked up by the managers.
 */
function withKnownSecrets(previousLabelRoutes: readonly Route[], route: Route): Route {
  const known = previousLabelRoutes.filter(({ host }) => host === route.host).flatMap(listRouteSecrets);
  return mapRouteSecrets(route, ({ secret_name: name }) => {
    const same = known.find(({ secret_name }) => isVersionName(secret_name, name));
    return same ? { secret_id: same.secret_id, secret_name: same.secret_name } : {};
  });
}

/**
 * Fills in missing ports, if the routes and `otherPorts` together name exactly one port. Otherwise the port stays 0.
 */
export function withInferredPort(routes: readonly Route[], otherPorts: readonly number[]): Route[] {
  const [port = 0, second] = new Set(
    [...routes.map((route) => route.port), ...otherPorts].filter((candidate) => candidate !== 0),
  );
  return routes.map((route) => (lacksPort(route) && second === undefined ? { ...route, port } : route));
}

const lacksPort = (route: Route): boolean => leadsToTasks(route) && route.port === 0;

/**
 * Whether two routes ask for the same certificate. All versions of a secret count as the same, since one replaces the
 * other.
 */
export const isSameTls = (a: Route, b: Route): boolean =>
  a.tls === b.tls && getSecretBaseName(a) === getSecretBaseName(b);

export const getSecretBaseName = ({ secret_name }: SecretIdentity): string => secret_name.replace(/\.v\d+$/, '');

export const formatTlsOption = ({ tls, secret_name }: Route): string =>
  tls === 'secret' ? `certificate=${secret_name}` : `tls=${tls}`;

export interface RouteProblem {
  route: Route;
  reason: string;
}

/** What the validation of routes needs to know about their service. */
export interface RoutedServiceContext {
  isJob: boolean;
  /** "host" or "none" if the tasks use that network of the engine, where proxies cannot reach them. */
  engineNetwork: string | undefined;
}

/** Returns the first route that the service cannot have, with a reason that suits both stack files and flags. */
export function findServiceRoutesProblem(
  routes: readonly Route[],
  service: RoutedServiceContext,
): RouteProblem | undefined {
  const keys = new Set<string>();
  const firstByHost = new Map<string, Route>();
  for (const route of routes) {
    const first = firstByHost.get(route.host) ?? route;
    const reason =
      findServiceProblem(route, service) ??
      findRouteProblem(route) ??
      (keys.has(getRouteKey(route)) ? `the service has two routes for ${getRouteKey(route)}: keep one` : undefined) ??
      (formatTlsOption(route) === formatTlsOption(first)
        ? undefined
        : describeTlsMismatch(first, 'another of its routes'));
    if (reason !== undefined) return { route, reason };
    keys.add(getRouteKey(route));
    firstByHost.set(route.host, first);
  }
  return undefined;
}

function findServiceProblem(route: Route, { isJob, engineNetwork }: RoutedServiceContext): string | undefined {
  if (isJob) return 'a job has no routes: its tasks run until they complete';
  if (engineNetwork !== undefined && leadsToTasks(route))
    return `the proxies reach no task in the network "${engineNetwork}": use another network`;
  return lacksPort(route)
    ? `give the port at which the tasks listen, as in ${route.host}:8080${route.path}`
    : undefined;
}

/**
 * Returns a message if the two routes ask for different certificates. `where` says in the message where `other` is
 * defined.
 */
export const findTlsMismatch = (route: Route, other: Route, where: string): string | undefined =>
  isSameTls(route, other) ? undefined : describeTlsMismatch(other, where);

const describeTlsMismatch = (other: Route, where: string): string =>
  `${other.host} has ${formatTlsOption(other)} in ${where}, and a host has one certificate: write the same in both`;

/** Returns `labels` with the route label of `spec`, since the spec's routes must match that label. */
export function withSpecRouteLabel(spec: ServiceSpec, labels: Record<string, string>): Record<string, string> {
  const { [ROUTE_LABEL]: _, ...others } = labels;
  const routeLabel = spec.labels[ROUTE_LABEL];
  return routeLabel === undefined ? others : { ...others, [ROUTE_LABEL]: routeLabel };
}

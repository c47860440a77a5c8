/**
 * Validates the HTTP routes of services: the host names and URL paths that the reverse proxy sends to them. Conflicting
 * claims on hosts, paths and ports are rejected by manager/store/routes.ts.
 */
import type { Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { validateSitePem } from '../../../model/route/certificate-pem.js';
import { findRedirectLoop } from '../../../model/route/loops.js';
import { mapRouteSecrets, listRouteSecrets, type SecretIdentity } from '../../../model/route/secrets.js';
import { isSameTls, findServiceRoutesProblem, findTlsMismatch } from '../../../model/route/service-routes.js';
import { formatRoute, createInvalidRouteError } from '../../../model/route/syntax.js';
import { findUsersProblem } from '../../../model/route/users.js';
import { isJob } from '../../../model/service/mode.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { Route, ServiceSpec } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { findHostOrNoneNetwork } from './attachments.js';
import { checkCount } from './errors.js';

/** Checks the specification alone, without the store. */
export function checkRoutes(spec: ServiceSpec): void {
  checkCount('routes', spec.routes, limits.routes_max);
  const problem = findServiceRoutesProblem(spec.routes, {
    isJob: isJob(spec),
    engineNetwork: findHostOrNoneNetwork(spec),
  });
  if (problem) throwIfProblem(problem.route, problem.reason);
}

/**
 * Fills in the ids of the secrets that routes refer to only by name, as routes that are defined in a label do. The id
 * stays empty if there is no such secret.
 */
export function withRouteSecretIds(view: StoreView, spec: ServiceSpec): ServiceSpec {
  if (spec.routes.flatMap(listRouteSecrets).every(({ secret_id }) => secret_id !== '')) return spec;
  const withId = ({ secret_id, secret_name }: SecretIdentity) => ({
    secret_id: secret_id || (view.secrets.byName(secret_name)?.id ?? ''),
  });
  return { ...spec, routes: spec.routes.map((route) => mapRouteSecrets(route, withId)) };
}

/** All changes that one request makes to services. */
interface RouteChangeRequest {
  specs: readonly ServiceSpec[];
  /** Names of the services to remove. */
  removed?: readonly string[];
}

interface OwnedRoute {
  route: Route;
  owner: string;
}

/**
 * Checks the routes of the cluster as they will be after the whole request. The steps of a deploy may break these rules
 * temporarily, so they are not checked for each write. Routes that a service already has are accepted, so that other
 * changes of it remain possible.
 */
export function checkClusterRoutes(view: StoreView, { specs, removed = [] }: RouteChangeRequest, now: Millis): void {
  const getStoredRoutes = ({ name }: ServiceSpec): Route[] => view.services.byName(name)?.spec.routes ?? [];
  const changed = specs.filter((spec) => spec.routes.length > 0 && !isSameMessage(spec.routes, getStoredRoutes(spec)));
  if (changed.length === 0) return;
  const replaced = new Set([...removed, ...specs.map(({ name }) => name)]);
  const stored = [...view.services.values()].map(({ spec }) => spec);
  const allRoutes = [...stored.filter(({ name }) => !replaced.has(name)), ...specs].flatMap(listOwnedRoutes);
  checkCount('routes', allRoutes, limits.routes_max);
  const byHost = Map.groupBy(allRoutes, ({ route }) => route.host);
  const listHostRoutes = (host: string): Route[] => byHost.get(host)?.map(({ route }) => route) ?? [];
  for (const spec of changed) {
    for (const route of spec.routes) throwIfProblem(route, findRedirectLoop(route, listHostRoutes));
    // `users` is the secret with the route's basic authentication users. A secret that is not stored yet is checked
    // when the deploy has created it.
    for (const route of spec.routes.filter(({ users }) => users && view.secrets.get(users.secret_id)))
      throwIfProblem(route, findUsersProblem(route, view.secrets));
    const before = indexByHost(getStoredRoutes(spec));
    for (const [host, route] of indexByHost(spec.routes)) {
      const old = before.get(host);
      // Only a host name that is new to the service must have the same TLS settings as other services' routes for it.
      // Otherwise, services that share a host name could never change its certificate.
      if (!old) throwIfProblem(route, findTlsConflict(route, byHost.get(host) ?? []));
      if (old?.secret_id !== route.secret_id) throwIfProblem(route, findCertificateProblem(route, view, now));
    }
  }
}

const listOwnedRoutes = ({ name, routes }: ServiceSpec): OwnedRoute[] =>
  routes.map((route) => ({ route, owner: name }));

/** Returns one route per host. That is enough, since the routes of one service agree on a host's certificate. */
const indexByHost = (routes: readonly Route[]): Map<string, Route> =>
  new Map(routes.map((route) => [route.host, route]));

function throwIfProblem(route: Route, reason: string | undefined): void {
  if (reason !== undefined) throw createInvalidRouteError(formatRoute(route), reason);
}

function findTlsConflict(route: Route, hostRoutes: readonly OwnedRoute[]): string | undefined {
  const other = hostRoutes.find((one) => !isSameTls(route, one.route));
  return other && findTlsMismatch(route, other.route, `service ${other.owner}`);
}

/** A secret that is not stored yet is checked when the deploy has created it. */
function findCertificateProblem(
  { host, secret_id, secret_name }: Route,
  view: StoreView,
  now: Millis,
): string | undefined {
  const data = view.secrets.get(secret_id)?.spec.data;
  const validation = data && validateSitePem(data, host, now);
  return validation && 'fault' in validation
    ? `the secret ${secret_name} cannot be used: ${validation.reason}`
    : undefined;
}

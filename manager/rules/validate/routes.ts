/**
 * Validates the HTTP routes of services. Conflicting claims on hosts, paths and ports are rejected by
 * manager/store/routes.ts.
 */
import type { Millis } from '../../../lib/clock.js';
import { groupBy } from '../../../lib/group-by.js';
import { limits } from '../../../lib/limits.js';
import { checkSitePem } from '../../../model/route/certificate-pem.js';
import { loopProblem } from '../../../model/route/loops.js';
import { mapRouteSecrets, secretsOfRoute, type SecretName } from '../../../model/route/secrets.js';
import { isSameTls, routeFault, tlsDisagreement } from '../../../model/route/service-routes.js';
import { formatRoute, invalidRoute } from '../../../model/route/syntax.js';
import { usersProblem } from '../../../model/route/users.js';
import { isJob } from '../../../model/service/mode.js';
import { sameMessage } from '../../../proto/objects.js';
import type { Route, ServiceSpec } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { meshlessNetwork } from './attachments.js';
import { checkCount } from './problem.js';

/** Checks the specification alone, without the store. */
export function checkRoutes(spec: ServiceSpec): void {
  checkCount('routes', spec.routes, limits.routes_max);
  const fault = routeFault(spec.routes, { isJob: isJob(spec), meshless: meshlessNetwork(spec) });
  if (fault) refuseIf(fault.route, fault.why);
}

/** Resolves the secrets that routes name without an id, as routes from a label do. Unknown names stay without an id. */
export function withRouteSecretIds(view: StoreView, spec: ServiceSpec): ServiceSpec {
  if (spec.routes.flatMap(secretsOfRoute).every(({ secret_id }) => secret_id !== '')) return spec;
  const withId = ({ secret_id, secret_name }: SecretName) => ({
    secret_id: secret_id || (view.secrets.byName(secret_name)?.id ?? ''),
  });
  return { ...spec, routes: spec.routes.map((route) => mapRouteSecrets(route, withId)) };
}

/** All changes that one request makes to services. */
interface Request {
  specs: readonly ServiceSpec[];
  /** Names of the services to remove. */
  removed?: readonly string[];
}

interface Owned {
  route: Route;
  owner: string;
}

/**
 * Checks the routes of the cluster as they will be after the whole request. The steps of a deploy may break these rules
 * temporarily, so they are not checked for each write. Routes that a service already has are accepted, so that other
 * changes of it remain possible.
 */
export function checkSites(view: StoreView, { specs, removed = [] }: Request, now: Millis): void {
  const storedRoutes = ({ name }: ServiceSpec): Route[] => view.services.byName(name)?.spec.routes ?? [];
  const changed = specs.filter((spec) => spec.routes.length > 0 && !sameMessage(spec.routes, storedRoutes(spec)));
  if (changed.length === 0) return;
  const replaced = new Set([...removed, ...specs.map(({ name }) => name)]);
  const stored = [...view.services.values()].map(({ spec }) => spec);
  const all = [...stored.filter(({ name }) => !replaced.has(name)), ...specs].flatMap(ownedBy);
  checkCount('routes', all, limits.routes_max);
  const byHost = groupBy(all, ({ route }) => route.host);
  const routesOf = (host: string): Route[] => byHost.get(host)?.map(({ route }) => route) ?? [];
  for (const spec of changed) {
    for (const route of spec.routes) refuseIf(route, loopProblem(route, routesOf));
    // A secret that is not stored yet is checked when the deploy has created it.
    for (const route of spec.routes.filter(({ users }) => users && view.secrets.get(users.secret_id)))
      refuseIf(route, usersProblem(route, view.secrets));
    const before = oneForEachHost(storedRoutes(spec));
    for (const [host, route] of oneForEachHost(spec.routes)) {
      const old = before.get(host);
      // A service that already has the host may change its certificate. Otherwise, services that share a host could
      // never change it.
      if (!old) refuseIf(route, disagreement(route, byHost.get(host) ?? []));
      if (old?.secret_id !== route.secret_id) refuseIf(route, secretProblem(route, view, now));
    }
  }
}

const ownedBy = ({ name, routes }: ServiceSpec): Owned[] => routes.map((route) => ({ route, owner: name }));

/** Returns one route per host. That is enough, since the routes of one service agree on a host's certificate. */
const oneForEachHost = (routes: readonly Route[]): Map<string, Route> =>
  new Map(routes.map((route) => [route.host, route]));

function refuseIf(route: Route, why: string | undefined): void {
  if (why !== undefined) throw invalidRoute(formatRoute(route), why);
}

function disagreement(route: Route, atHost: readonly Owned[]): string | undefined {
  const other = atHost.find((one) => !isSameTls(route, one.route));
  return other && tlsDisagreement(route, other.route, `service ${other.owner}`);
}

/** A secret that is not stored yet is checked when the deploy has created it. */
function secretProblem({ host, secret_id, secret_name }: Route, view: StoreView, now: Millis): string | undefined {
  const data = view.secrets.get(secret_id)?.spec.data;
  const site = data && checkSitePem(data, host, now);
  return site && 'fault' in site ? `the secret ${secret_name} cannot be used: ${site.why}` : undefined;
}

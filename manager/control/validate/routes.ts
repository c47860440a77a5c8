/** Checks the routes of services. The claims of hosts, paths and ports are in manager/store/routes.ts. */
import type { Millis } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { groupBy } from '../../../lib/group-by.js';
import { limits } from '../../../lib/limits.js';
import { checkSitePem } from '../../../model/route/certificate-pem.js';
import { loopProblem } from '../../../model/route/loops.js';
import { hasOwnCertificate } from '../../../model/route/secrets.js';
import { isSameTls, routeFault, tlsDisagreement } from '../../../model/route/service-routes.js';
import { formatRoute, invalidRoute } from '../../../model/route/syntax.js';
import { isJob } from '../../../model/service/mode.js';
import type { Route, ServiceSpec } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { meshlessNetwork } from './attachments.js';
import { checkCount } from './problem.js';

/** Checks the specification alone, without the store. */
export function checkRoutes(spec: ServiceSpec): void {
  checkCount('routes', spec.routes, limits.routes_max);
  const fault = routeFault(spec.routes, { isJob: isJob(spec), meshless: meshlessNetwork(spec) });
  if (fault) throw invalidRoute(formatRoute(fault.route), fault.why);
}

/** Looks up the secrets that routes know only by name, as those of the label do. Unknown names stay without an id. */
export function withCertificateIds(view: StoreView, spec: ServiceSpec): ServiceSpec {
  const isOpen = (route: Route): boolean => hasOwnCertificate(route) && route.secret_id === '';
  if (!spec.routes.some(isOpen)) return spec;
  const idOf = ({ secret_name }: Route): string => view.secrets.byName(secret_name)?.id ?? '';
  return {
    ...spec,
    routes: spec.routes.map((route) => (isOpen(route) ? { ...route, secret_id: idOf(route) } : route)),
  };
}

/** All that one request does to services. */
interface Request {
  specs: readonly ServiceSpec[];
  /** Names of services. */
  removed?: readonly string[];
}

interface Owned {
  route: Route;
  owner: string;
}

/**
 * Checks the routes of the cluster as they will be after the whole request. The steps of a deploy may break these rules
 * on their way, so they are not checked for each write. What a service already has is accepted, so that other changes
 * of it stay possible.
 */
export function checkSites(view: StoreView, { specs, removed = [] }: Request, now: Millis): void {
  const added = specs.flatMap((spec) => addedBy(spec, view));
  if (added.length === 0) return;
  const replaced = new Set([...removed, ...specs.map(({ name }) => name)]);
  const stored = [...view.services.values()].map(({ spec }) => spec);
  const all = [...stored.filter(({ name }) => !replaced.has(name)), ...specs].flatMap(ownedBy);
  if (all.length > limits.routes_max)
    throw swarmError('LIMIT_REACHED', { what: `the number of routes (${all.length})`, limit: limits.routes_max });
  const byHost = groupBy(all, ({ route }) => route.host);
  const routesOf = (host: string): Route[] => byHost.get(host)?.map(({ route }) => route) ?? [];
  for (const { route, before } of added) {
    // A service that has the host already may change its certificate, or services that share one never could.
    const why =
      (before.length === 0 ? disagreement(route, byHost.get(route.host) ?? []) : undefined) ??
      loopProblem(route, routesOf) ??
      (before.some(({ secret_id }) => secret_id === route.secret_id) ? undefined : secretProblem(route, view, now));
    if (why !== undefined) throw invalidRoute(formatRoute(route), why);
  }
}

const ownedBy = ({ name, routes }: ServiceSpec): Owned[] => routes.map((route) => ({ route, owner: name }));

/** Returns the routes that the stored service lacks, each with those that it has for the same host. */
function addedBy({ name, routes }: ServiceSpec, view: StoreView): { route: Route; before: Route[] }[] {
  const stored = view.services.byName(name)?.spec.routes ?? [];
  const [known, byHost] = [new Set(stored.map(formatRoute)), groupBy(stored, ({ host }) => host)];
  return routes
    .filter((route) => !known.has(formatRoute(route)))
    .map((route) => ({ route, before: byHost.get(route.host) ?? [] }));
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

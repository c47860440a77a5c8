/** Checks the routes of a stack for what managers would refuse. Their errors could not name the place in the file. */
import { messageOf } from '../../lib/errors.js';
import { groupBy } from '../../lib/group-by.js';
import { ROUTE_LABEL } from '../../model/labels.js';
import { checkSitePem, readSitePem } from '../../model/route/certificate-pem.js';
import { routeKey } from '../../model/route/hosts.js';
import { PROXY_PORTS, routePortsOf } from '../../model/route/ports.js';
import { hasOwnCertificate } from '../../model/route/secrets.js';
import { routeFault, tlsDisagreement } from '../../model/route/service-routes.js';
import { routeOf } from '../../model/route/syntax.js';
import type { Route } from '../../proto/types.js';
import { meshlessNetwork } from '../convert/networks.js';
import { objectName, secretData } from '../convert/objects.js';
import { convertRoutes } from '../convert/routes.js';
import type { Position, ProblemCode } from '../problems.js';
import type { Project } from '../project.js';
import { ownKeyPath } from '../schema/own-keys.js';
import type { ServiceConfig } from '../schema/service.js';
import { defineIt } from './networks.js';

interface Context {
  /** Whether the value at this path has been refused already. */
  isRefused: (path: string) => boolean;
  /** Returns the place of the item of a list, or else of the path. */
  at: (path: string, item?: object) => Position;
  problem: (code: ProblemCode, at: Position, message: string) => void;
  warn: (at: Position, message: string) => void;
}

/** A route with its place in the files. */
interface Placed {
  route: Route;
  /** The key of its service. */
  service: string;
  /** The secret as the file names it. */
  certificate: string;
  refuse: (code: ProblemCode, why: string) => void;
}

/** Returns the routed ports of each service, by its key. */
export function checkRoutes(project: Project, stack: string, context: Context): Map<string, number[]> {
  const ports = new Map<string, number[]>();
  const all = Object.entries(project.services).flatMap(([key, service]) => {
    warnOfContainerLabel(key, service, context);
    const placed = placedRoutes(project, stack, key, context);
    const routes = placed.map(({ route }) => route);
    ports.set(key, routePortsOf({ routes }));
    const isJob = service.deploy?.mode?.endsWith('-job') ?? false;
    const fault = routeFault(routes, { isJob, meshless: meshlessNetwork(service, project) });
    if (!fault) return placed;
    placed.find(({ route }) => route === fault.route)?.refuse('VALUE', fault.why);
    return [];
  });
  for (const atHost of groupBy(all, ({ route }) => route.host).values()) checkHost(atHost);
  const withSecrets = all.filter(({ route }) => hasOwnCertificate(route));
  for (const [name, users] of groupBy(withSecrets, ({ route }) => route.secret_name)) {
    const key = Object.keys(project.secrets).find((one) => objectName(project.secrets[one], one, stack) === name);
    const data = key === undefined ? undefined : secretData(project, key);
    for (const user of users) {
      if (data) checkPem(data, user);
      else refuseUndefined(project, stack, user, context);
    }
  }
  if (all.length > 0) checkProxyPorts(project, context);
  return ports;
}

function placedRoutes(project: Project, stack: string, key: string, { at, problem }: Context): Placed[] {
  const service = project.services[key] ?? {};
  const ofLabel = `services.${key}.deploy.labels.${ROUTE_LABEL}`;
  const items = new Map(service.deploy?.['x-route']?.map((item) => [routeKey(routeOf(item)), item]));
  try {
    return convertRoutes(service, project, stack).map((route) => {
      const item = route.from_label ? undefined : items.get(routeKey(route));
      const refuse: Placed['refuse'] = (code, why) => {
        const path = route.from_label ? ofLabel : ownKeyPath(project.source.places, key, 'x-route');
        problem(code, at(path, item), `${path}: ${why}`);
      };
      return { route, service: key, certificate: item?.certificate ?? route.secret_name, refuse };
    });
  } catch (error) {
    problem('VALUE', at(ofLabel), `${ofLabel}: ${messageOf(error)}`);
    return [];
  }
}

function warnOfContainerLabel(key: string, { labels = {} }: ServiceConfig, { at, warn }: Context): void {
  const path = `services.${key}.labels.${ROUTE_LABEL}`;
  if (ROUTE_LABEL in labels) warn(at(path), `${path} has no effect on a container: write it under "deploy.labels"`);
}

function checkHost(routes: readonly Placed[]): void {
  const owners = new Map<string, string>();
  for (const { route, service, refuse } of routes) {
    const [owner, first] = [owners.get(route.path), routes[0]];
    owners.set(route.path, owner ?? service);
    const why =
      owner === undefined
        ? first && tlsDisagreement(route, first.route, `service ${first.service}`)
        : `service ${owner} has the route ${routeKey(route)} too: give one of them another host or path`;
    if (why !== undefined) refuse('VALUE', why);
  }
}

function refuseUndefined(project: Project, stack: string, placed: Placed, { isRefused }: Context): void {
  const { route, certificate, refuse } = placed;
  const { secrets } = project;
  if (['secrets', `secrets.${certificate}`].some(isRefused)) return;
  const remedy = !route.from_label
    ? defineIt(project, 'secrets', certificate)
    : Object.hasOwn(secrets, certificate)
      ? `: a label needs its full name, "${objectName(secrets[certificate], certificate, stack)}"`
      : ': define it under the top-level key "secrets"';
  refuse('REFERENCE', `undefined secret "${certificate}"${remedy}`);
}

/** Its dates are left to the managers, since an expired certificate must not keep other changes from being deployed. */
function checkPem(data: Buffer, { route, certificate, refuse }: Placed): void {
  if (data.length === 0) return;
  const read = readSitePem(data);
  const site = 'fault' in read ? read : checkSitePem(data, route.host, read.notBefore);
  if ('fault' in site) refuse('VALUE', `the secret ${certificate} cannot be used: ${site.why}`);
}

function checkProxyPorts({ services }: Project, { at, problem }: Context): void {
  for (const [key, { ports = [] }] of Object.entries(services)) {
    const port = ports.find(({ protocol = 'tcp', published = 0 }) => PROXY_PORTS.includes(`${protocol}/${published}`));
    if (!port) continue;
    const path = `services.${key}.ports`;
    const why = `routes need the ports 80 and 443 of the nodes, so ${port.published} cannot be published: remove it`;
    problem('VALUE', at(path, port), `${path}: ${why}`);
  }
}

/**
 * Checks the HTTP routes of a stack for settings that managers would refuse. Their own errors could not point to the
 * line in the stack file.
 */
import { messageOf } from '../../lib/errors.js';
import { groupBy } from '../../lib/group-by.js';
import { ROUTE_LABEL } from '../../model/labels.js';
import { checkSitePem, readSitePem } from '../../model/route/certificate-pem.js';
import { routeKey } from '../../model/route/hosts.js';
import { PROXY_PORTS, routePortsOf } from '../../model/route/ports.js';
import { hasOwnCertificate } from '../../model/route/secrets.js';
import { routeFault, tlsDisagreement } from '../../model/route/service-routes.js';
import { routeOf } from '../../model/route/syntax.js';
import { readUsers } from '../../model/route/users.js';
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
  /** Whether a problem has already been reported for the value at this YAML path. */
  isRefused: (path: string) => boolean;
  /** Returns the source position of the list item, or else of the YAML path. */
  at: (path: string, item?: object) => Position;
  problem: (code: ProblemCode, at: Position, message: string) => void;
  warn: (at: Position, message: string) => void;
}

/** A route, with a way to report problems at its position in the stack file. */
interface Placed {
  route: Route;
  /** The key of its service. */
  service: string;
  /** The names of the route's certificate and users secrets, as written in the stack file. */
  certificate: string;
  users: string;
  refuse: (code: ProblemCode, why: string) => void;
}

/** A secret that a route needs. */
interface SecretUse {
  placed: Placed;
  name: string;
  /** The secret's name as written in the stack file. `name` is its name in the cluster. */
  written: string;
  problemOf: (data: Buffer) => string | undefined;
}

/** Validates all routes. Returns the container ports that they lead to, by service key. */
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
  const uses = all.flatMap(secretUses);
  for (const [name, same] of groupBy(uses, (use) => use.name)) {
    const key = Object.keys(project.secrets).find((one) => objectName(project.secrets[one], one, stack) === name);
    const data = key === undefined ? undefined : secretData(project, key);
    for (const use of same) {
      // An external secret has no data here. The managers validate it.
      const [sealed] = project.source.stored.namedBy(data?.toString() ?? '');
      const why = sealed
        ? `only tasks get the sealed variable ${sealed.name}. Use an external secret`
        : data?.length
          ? use.problemOf(data)
          : undefined;
      if (why !== undefined) use.placed.refuse('VALUE', `the secret ${use.written} cannot be used: ${why}`);
      if (!data) refuseUndefined(project, stack, use, context);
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
      const [certificate, users] = [item?.certificate ?? route.secret_name, item?.users ?? route.users?.secret_name];
      return { route, service: key, certificate, users: users ?? '', refuse };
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

function refuseUndefined(
  project: Project,
  stack: string,
  { placed, written }: SecretUse,
  { isRefused }: Context,
): void {
  const { route, refuse } = placed;
  const { secrets } = project;
  if (['secrets', `secrets.${written}`].some(isRefused)) return;
  const remedy = !route.from_label
    ? defineIt(project, 'secrets', written)
    : Object.hasOwn(secrets, written)
      ? `: a label needs its full name, "${objectName(secrets[written], written, stack)}"`
      : ': define it under the top-level key "secrets"';
  refuse('REFERENCE', `undefined secret "${written}"${remedy}`);
}

function secretUses(placed: Placed): SecretUse[] {
  const { route, certificate, users } = placed;
  const problemOf = (data: Buffer): string | undefined => pemProblem(data, route.host);
  return [
    ...(hasOwnCertificate(route) ? [{ placed, name: route.secret_name, written: certificate, problemOf }] : []),
    ...(route.users ? [{ placed, name: route.users.secret_name, written: users, problemOf: usersProblem }] : []),
  ];
}

/**
 * Leaves the validity period to the managers, since an expired certificate must not block the deploy of other changes.
 */
function pemProblem(data: Buffer, host: string): string | undefined {
  const read = readSitePem(data);
  const site = 'fault' in read ? read : checkSitePem(data, host, read.notBefore);
  return 'fault' in site ? site.why : undefined;
}

function usersProblem(data: Buffer): string | undefined {
  const read = readUsers(data);
  return 'why' in read ? read.why : undefined;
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

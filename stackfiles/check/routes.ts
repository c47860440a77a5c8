/**
 * Checks the HTTP routes of a stack for settings that managers would refuse. The managers' errors could not point to
 * the line in the stack file. `Project` is the parsed stack file, and a service's key is its name in that file. Routes
 * are written under the key `x-route`, or in a service label (`from_label`).
 */
import { decodeText } from '../../lib/decode-text.js';
import { getErrorMessage } from '../../lib/errors.js';
import { ROUTE_LABEL } from '../../model/labels.js';
import { validateSitePem, readSitePem } from '../../model/route/certificate-pem.js';
import { getRouteKey } from '../../model/route/hosts.js';
import { PROXY_PORTS, listRoutePorts } from '../../model/route/ports.js';
import { hasOwnCertificate } from '../../model/route/secrets.js';
import { findServiceRoutesProblem, findTlsMismatch } from '../../model/route/service-routes.js';
import { normalizeRoute } from '../../model/route/syntax.js';
import { parseHtpasswd } from '../../model/route/users.js';
import { createWarning, type Warning } from '../../model/warnings/warning.js';
import type { Route } from '../../proto/types.js';
import { findHostOrNoneNetwork } from '../convert/networks.js';
import { getClusterObjectName, readObjectData } from '../convert/objects.js';
import { convertRoutes } from '../convert/routes.js';
import type { SourcePosition, ProblemCode } from '../problems.js';
import type { Project } from '../project.js';
import { getExtensionKeyPath } from '../schema/extension-keys.js';
import type { ServiceConfig } from '../schema/service.js';
import { suggestDefinition } from './networks.js';

interface RouteCheckContext {
  /** Whether a problem has already been reported for the value at this YAML path. */
  isRefused: (path: string) => boolean;
  /** Returns the source position of the list item, or else of the YAML path. */
  locate: (path: string, item?: object) => SourcePosition;
  addProblem: (code: ProblemCode, position: SourcePosition, message: string) => void;
  warn: (position: SourcePosition, message: Warning) => void;
}

/** A route, with a way to report problems at its position in the stack file. */
interface LocatedRoute {
  route: Route;
  /** The key of its service. */
  service: string;
  /**
   * The names of the route's secrets with its TLS certificate and its basic-auth users (htpasswd), as written in the
   * stack file.
   */
  certificate: string;
  users: string;
  refuse: (code: ProblemCode, reason: string) => void;
}

/** A secret that a route needs. */
interface SecretUse {
  located: LocatedRoute;
  name: string;
  /** The secret's name as written in the stack file. `name` is its name in the cluster. */
  writtenName: string;
  findProblem: (data: Buffer) => string | undefined;
}

/** Validates all routes. Returns the container ports that they lead to, by service key. */
export function checkRoutes(project: Project, stack: string, context: RouteCheckContext): Map<string, number[]> {
  const ports = new Map<string, number[]>();
  const allRoutes = Object.entries(project.services).flatMap(([key, service]) => {
    warnAboutContainerLabel(key, service, context);
    const serviceRoutes = locateRoutes(project, stack, key, context);
    const routes = serviceRoutes.map(({ route }) => route);
    ports.set(key, listRoutePorts({ routes }));
    const isJob = service.deploy?.mode?.endsWith('-job') ?? false;
    const routesProblem = findServiceRoutesProblem(routes, {
      isJob,
      engineNetwork: findHostOrNoneNetwork(service, project),
    });
    if (!routesProblem) return serviceRoutes;
    serviceRoutes.find(({ route }) => route === routesProblem.route)?.refuse('VALUE', routesProblem.reason);
    return [];
  });
  for (const hostRoutes of Map.groupBy(allRoutes, ({ route }) => route.host).values()) checkHost(hostRoutes);
  const uses = allRoutes.flatMap(listSecretUses);
  for (const [name, usesOfSecret] of Map.groupBy(uses, (use) => use.name)) {
    const key = Object.keys(project.secrets).find(
      (secretKey) => getClusterObjectName(project.secrets[secretKey], secretKey, stack) === name,
    );
    const data = key === undefined ? undefined : readObjectData(project, 'secret', key);
    for (const use of usesOfSecret) {
      // An external secret has no data here, so the managers validate it. A sealed variable is a secret value that the
      // cluster stores and gives only to tasks, so a route cannot use it.
      const [sealedVariable] = project.source.stored.listReferenced(data?.toString() ?? '');
      const reason = sealedVariable
        ? `only tasks get the sealed variable ${sealedVariable.name}. Use an external secret`
        : data?.length
          ? use.findProblem(data)
          : undefined;
      if (reason !== undefined) use.located.refuse('VALUE', `the secret ${use.writtenName} cannot be used: ${reason}`);
      if (!data) reportUndefinedSecret(project, stack, use, context);
    }
  }
  if (allRoutes.length > 0) checkProxyPorts(project, context);
  return ports;
}

function locateRoutes(
  project: Project,
  stack: string,
  key: string,
  { locate, addProblem }: RouteCheckContext,
): LocatedRoute[] {
  const service = project.services[key] ?? {};
  const labelPath = `services.${key}.deploy.labels.${ROUTE_LABEL}`;
  const items = new Map(service.deploy?.['x-route']?.map((item) => [getRouteKey(normalizeRoute(item)), item]));
  try {
    return convertRoutes(service, project, stack).map((route) => {
      const item = route.from_label ? undefined : items.get(getRouteKey(route));
      const refuse: LocatedRoute['refuse'] = (code, reason) => {
        const path = route.from_label ? labelPath : getExtensionKeyPath(project.source.positions, key, 'x-route');
        addProblem(code, locate(path, item), `${path}: ${reason}`);
      };
      const [certificate, users] = [item?.certificate ?? route.secret_name, item?.users ?? route.users?.secret_name];
      return { route, service: key, certificate, users: users ?? '', refuse };
    });
  } catch (error) {
    addProblem('VALUE', locate(labelPath), `${labelPath}: ${getErrorMessage(error)}`);
    return [];
  }
}

function warnAboutContainerLabel(
  key: string,
  { labels = {} }: ServiceConfig,
  { locate, warn }: RouteCheckContext,
): void {
  const path = `services.${key}.labels.${ROUTE_LABEL}`;
  if (ROUTE_LABEL in labels)
    warn(
      locate(path),
      createWarning('route_label_on_container', `${path} has no effect on a container: write it under "deploy.labels"`),
    );
}

/** Checks that the routes of one host name have different paths, and the same TLS settings. */
function checkHost(routes: readonly LocatedRoute[]): void {
  const owners = new Map<string, string>();
  for (const { route, service, refuse } of routes) {
    const [owner, first] = [owners.get(route.path), routes[0]];
    owners.set(route.path, owner ?? service);
    const reason =
      owner === undefined
        ? first && findTlsMismatch(route, first.route, `service ${first.service}`)
        : `service ${owner} has the route ${getRouteKey(route)} too: give one of them another host or path`;
    if (reason !== undefined) refuse('VALUE', reason);
  }
}

function reportUndefinedSecret(
  project: Project,
  stack: string,
  { located, writtenName }: SecretUse,
  { isRefused }: RouteCheckContext,
): void {
  const { route, refuse } = located;
  const { secrets } = project;
  if (['secrets', `secrets.${writtenName}`].some(isRefused)) return;
  const remedy = !route.from_label
    ? suggestDefinition(project, 'secrets', writtenName)
    : Object.hasOwn(secrets, writtenName)
      ? `: a label needs its full name, "${getClusterObjectName(secrets[writtenName], writtenName, stack)}"`
      : ': define it under the top-level key "secrets"';
  refuse('REFERENCE', `undefined secret "${writtenName}"${remedy}`);
}

function listSecretUses(located: LocatedRoute): SecretUse[] {
  const { route, certificate, users } = located;
  const findProblem = (data: Buffer): string | undefined => findPemProblem(data, route.host);
  return [
    ...(hasOwnCertificate(route) ? [{ located, name: route.secret_name, writtenName: certificate, findProblem }] : []),
    ...(route.users
      ? [{ located, name: route.users.secret_name, writtenName: users, findProblem: findUsersProblem }]
      : []),
  ];
}

/**
 * Leaves the validity period to the managers, since an expired certificate must not block the deploy of other changes.
 */
function findPemProblem(data: Buffer, host: string): string | undefined {
  const parsed = readSitePem(data);
  const site = 'fault' in parsed ? parsed : validateSitePem(data, host, parsed.notBefore);
  return 'fault' in site ? site.reason : undefined;
}

function findUsersProblem(data: Buffer): string | undefined {
  const parsed = parseHtpasswd(decodeText(data));
  return 'why' in parsed ? parsed.why : undefined;
}

function checkProxyPorts({ services }: Project, { locate, addProblem }: RouteCheckContext): void {
  for (const [key, { ports = [] }] of Object.entries(services)) {
    const port = ports.find(({ protocol = 'tcp', published = 0 }) => PROXY_PORTS.includes(`${protocol}/${published}`));
    if (!port) continue;
    const path = `services.${key}.ports`;
    const reason = `routes need the ports 80 and 443 of the nodes, so ${port.published} cannot be published: remove it`;
    addProblem('VALUE', locate(path, port), `${path}: ${reason}`);
  }
}

/** Warnings about HTTP routes: what would keep them from working, and their side effects. */
import { SwarmError } from '../../lib/errors.js';
import { plural } from '../../lib/format.js';
import { groupBy } from '../../lib/group-by.js';
import { collect } from '../../lib/listing.js';
import { shellQuote } from '../../lib/shell-quote.js';
import { someOf } from '../../lib/some-of.js';
import type { Network, Route, ServiceSpec } from '../../proto/types.js';
import type { ClusterAccess } from '../cluster-access.js';
import { ROUTE_LABEL, STACK_LABEL } from '../labels.js';
import { encryptionOf } from '../network/encryption.js';
import { isEncrypted, storedNetworks, usesMesh } from '../network/needs.js';
import { howToMakeRoom } from '../network/room.js';
import { nodeName } from '../node/name.js';
import { routeKey, wildcardOf } from '../route/hosts.js';
import { leadsToTasks, PROXY_PORTS } from '../route/ports.js';
import { isSameTls, tlsInWords } from '../route/service-routes.js';
import { PROXY_LABEL, runsProxy } from '../route/settings.js';
import { forecastOrNone, type ForecastAccess } from '../service/forecast.js';
import { listenersByUse } from './port-listeners.js';
import type { Proposal } from './proposal.js';

type Change = Proposal['services'][number];

const isRouted = (spec: ServiceSpec | null): boolean => spec?.routes.some(leadsToTasks) ?? false;
const becomesRouted = ({ spec, before }: Change): boolean => isRouted(spec) && !isRouted(before);

function listGainedRoutes({ spec, before }: Change): string[] {
  const had = new Set(before?.routes.map(routeKey));
  return spec.routes.map(routeKey).filter((key) => !had.has(key));
}
const gainsRoute = (change: Change): boolean => listGainedRoutes(change).length > 0;

/** Warns about labels that look like a misspelling of the route label. */
export const routeLabelWarnings = ({ name, labels }: ServiceSpec): string[] =>
  Object.keys(labels)
    .filter((label) => label !== ROUTE_LABEL && /^swarm(-ts)?[.-]routes?\b/i.test(label))
    .map((label) => `${name}: the label ${label} has no effect. Routes are read from ${ROUTE_LABEL}`);

/** Proxies reach tasks through the ingress network, which may be less isolated than the service's own networks. */
export async function routedNetworkWarnings(
  { services, networks: created = [] }: Proposal,
  { cluster, call }: ClusterAccess<'listNetworks' | 'getCluster'>,
): Promise<string[]> {
  const changes = services.filter(becomesRouted);
  if (changes.length === 0) return [];
  const stored = await collect((await cluster.listNetworks({ filters: {} }, call)).networks);
  const all: Pick<Network, 'id' | 'spec'>[] = [...stored, ...created.map((spec) => ({ id: spec.name, spec }))];
  const isOff = encryptionOf(await cluster.getCluster({}, call)) === 'off';
  const isPlain = isOff && stored.some((network) => network.spec.ingress && !isEncrypted(network));
  return changes.flatMap(({ spec, before }) => {
    const targets = storedNetworks(spec.task_template).map(({ target }) => target);
    const own = all.filter(({ id, spec: { name } }) => targets.includes(id) || targets.includes(name));
    const joins = !before || !usesMesh(before);
    const isClosed = own.length > 0 && own.every((network) => network.spec.internal);
    return [
      ...(before && joins ? ['its first route restarts its tasks, since they must join the ingress network'] : []),
      ...(isClosed && joins ? ['its networks are internal, but a route gives its tasks outbound access'] : []),
      ...(isPlain && own.some(isEncrypted) ? [PLAIN_TEXT] : []),
    ].map((text) => `${spec.name}: ${text}`);
  });
}

const PLAIN_TEXT =
  'it has an encrypted network, but requests travel from the proxies to its tasks in plain text, since the ingress network is not encrypted';

export async function ingressRoomWarnings({ services, forecast }: Proposal, access: ForecastAccess): Promise<string[]> {
  const specs = services.filter(becomesRouted).map(({ spec }) => spec);
  const { ingressShortage: missing } = forecast ?? (await forecastOrNone(specs, access));
  if (missing === 0) return [];
  const lack = `${missing} ${plural(missing, 'address', 'addresses')}`;
  const advice = howToMakeRoom({ spec: { name: 'ingress', ingress: true } });
  return [`the ingress network lacks ${lack} for this change, so tasks will wait. ${advice}`];
}

/**
 * Services that share a host change its certificate one at a time, so this warns about those that still have the old
 * setting.
 */
export async function sharedHostWarnings(
  { services, removed = [] }: Proposal,
  { cluster, call }: ClusterAccess<'listRoutes'>,
): Promise<string[]> {
  const changed = services.flatMap(({ spec, before }) => {
    const had = groupBy(before?.routes ?? [], ({ host }) => host);
    return spec.routes.filter((route) => had.get(route.host)?.some((old) => !isSameTls(old, route)));
  });
  if (changed.length === 0) return [];
  const replaced = new Set([...removed, ...services.map(({ spec }) => spec.name)]);
  const others = (await cluster.listRoutes({}, call)).routes.filter(({ service_name }) => !replaced.has(service_name));
  const texts = others.flatMap(({ route, service_name: name }) =>
    changed.some((one) => one.host === route.host && !isSameTls(one, route))
      ? [`${route.host} has one certificate, and service ${name} still has ${tlsInWords(route)}: change that too`]
      : [],
  );
  return [...new Set(texts)];
}

/**
 * Warns if another stack's route takes a part of the requests. A user with the role `deploy` may route a host that
 * nobody serves yet, and keeps those requests when another stack gets the host.
 */
export async function takenRouteWarnings(
  { services, removed = [] }: Proposal,
  { cluster, call }: ClusterAccess<'listRoutes'>,
): Promise<string[]> {
  const gaining = services.filter(gainsRoute);
  if (gaining.length === 0) return [];
  const replaced = new Set([...removed, ...services.map(({ spec }) => spec.name)]);
  const others = (await cluster.listRoutes({}, call)).routes.filter(({ service_name }) => !replaced.has(service_name));
  return gaining.flatMap(({ spec, before }) => {
    const taken = others
      .filter(({ stack }) => stack === '' || stack !== spec.labels[STACK_LABEL])
      .filter(({ route }) => takesFrom(route, spec) && !takesFrom(route, before))
      .map(({ route, service_name }) => `${routeKey(route)} (service ${service_name})`);
    const text = `${spec.name}: services outside its stack keep a part of its requests: ${someOf(taken)}`;
    return taken.length > 0 ? [text] : [];
  });
}

/**
 * Warns about taking a route that is reserved for a removed stack. The managers only allow that for an administrator,
 * or for a user with access to both stacks.
 */
export async function warnOfReservedRoutes(
  { services }: Proposal,
  { cluster, call }: ClusterAccess<'listRoutes'>,
): Promise<string[]> {
  const gaining = services.filter(gainsRoute);
  if (gaining.length === 0) return [];
  const { reserved } = await cluster.listRoutes({}, call);
  return gaining.flatMap((change) => {
    const { name, labels } = change.spec;
    const gained = listGainedRoutes(change);
    const taken = reserved.filter(({ route, stack }) => stack !== labels[STACK_LABEL] && gained.includes(route));
    return [...groupBy(taken, ({ stack }) => stack)].map(
      ([stack, routes]) =>
        `${name}: it takes ${someOf([...new Set(routes.map(({ route }) => route))])} from the removed stack ${stack}, so "swarm stack rollback ${shellQuote(stack)}" is refused until it gives that up`,
    );
  });
}

/**
 * Whether the route wins against one of the service's routes: by a longer path, or by an exact host below a wildcard.
 */
const takesFrom = ({ host, path }: Route, spec: ServiceSpec | null): boolean =>
  (spec?.routes ?? []).some((own) =>
    own.host === host ? path.startsWith(`${own.path}/`) : own.host === wildcardOf(host),
  );

/**
 * Warns about programs that listen on the proxies' ports, and would keep the first proxies from starting. There is no
 * warning if the listeners cannot be queried.
 */
export async function proxyPortWarnings(
  { services }: Proposal,
  { cluster, call }: ClusterAccess<'listRoutes' | 'listNodes' | 'findListeners'>,
): Promise<string[]> {
  if (!services.some(({ spec, before }) => spec.routes.length > 0 && !before?.routes.length)) return [];
  try {
    const { proxies } = await cluster.listRoutes({}, call);
    // Once a proxy runs, the listeners are the proxies themselves, and `swarm route ls` shows those that cannot start.
    if (proxies.some(({ status }) => status?.state === 'serving')) return [];
    const { listeners } = await cluster.findListeners({ ports: [...PROXY_PORTS] }, call);
    if (listeners.length === 0) return [];
    const nodes = await collect((await cluster.listNodes({ filters: {} }, call)).nodes);
    const names = new Set(nodes.filter(runsProxy).map(nodeName));
    const remedy = `Stop it, or give the node the label ${PROXY_LABEL}=false`;
    return [...listenersByUse(listeners.filter(({ hostname }) => names.has(hostname)))].map(
      ([use, hosts]) => `${use} on ${someOf(hosts)}, so routes cannot be served there. ${remedy}`,
    );
  } catch (error) {
    if (error instanceof SwarmError) return [];
    throw error;
  }
}

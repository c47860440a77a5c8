/**
 * Warnings about HTTP routes: what would keep them from working, and their side effects. Like an Ingress rule, a route
 * sends the requests for a host and a path (its key) to a service, through each node's reverse proxy. Each change has a
 * service's new `spec` and its spec `before` (null if it is new). The `forecast` is the managers' dry run of the
 * changes.
 */
import { SwarmError } from '../../lib/errors.js';
import { pluralize } from '../../lib/format.js';
import { collectItems } from '../../lib/listing.js';
import { shellQuote } from '../../lib/shell-quote.js';
import { formatShortList } from '../../lib/short-list.js';
import type { Network, Route, ServiceSpec } from '../../proto/types.js';
import type { ClusterAccess } from '../cluster-access.js';
import { ROUTE_LABEL, STACK_LABEL } from '../labels.js';
import { getClusterEncryptionMode } from '../network/encryption.js';
import { isNetworkEncrypted, listClusterNetworks, usesMesh } from '../network/needs.js';
import { formatAddressShortageAdvice } from '../network/room.js';
import { getNodeName } from '../node/name.js';
import { getRouteKey, toWildcardHost } from '../route/hosts.js';
import { leadsToTasks, PROXY_PORTS } from '../route/ports.js';
import { isSameTls, formatTlsOption } from '../route/service-routes.js';
import { PROXY_LABEL, runsProxy } from '../route/settings.js';
import { fetchForecastOrEmpty, type ForecastAccess } from '../service/forecast.js';
import { groupListenerHosts } from '../network/listeners.js';
import type { ProposedChanges } from './proposal.js';
import { createWarning, prefixWarning, type Warning } from './warning.js';

type ProposedChange = ProposedChanges['services'][number];

/** Whether a route sends requests to the service's tasks, and does not just redirect them. */
const isRouted = (spec: ServiceSpec | null): boolean => spec?.routes.some(leadsToTasks) ?? false;
const becomesRouted = ({ spec, before }: ProposedChange): boolean => isRouted(spec) && !isRouted(before);

function listGainedRoutes({ spec, before }: ProposedChange): string[] {
  const previous = new Set(before?.routes.map(getRouteKey));
  return spec.routes.map(getRouteKey).filter((key) => !previous.has(key));
}
const gainsRoute = (change: ProposedChange): boolean => listGainedRoutes(change).length > 0;

/** Warns about labels that look like a misspelling of the service label in which users can write routes. */
export const listRouteLabelWarnings = ({ name, labels }: ServiceSpec): Warning[] =>
  Object.keys(labels)
    .filter((label) => label !== ROUTE_LABEL && /^swarm(-ts)?[.-]routes?\b/i.test(label))
    .map((label) =>
      createWarning(
        'misspelled_route_label',
        `${name}: the label ${label} has no effect. Routes are read from ${ROUTE_LABEL}`,
      ),
    );

/**
 * Warns about the side effects of a service's first route. Proxies reach tasks through the ingress network (the routing
 * mesh), which may be less isolated than the service's own networks.
 */
export async function listRoutedNetworkWarnings(
  { services, networks: created = [] }: ProposedChanges,
  { cluster, call }: ClusterAccess<'listNetworks' | 'getCluster'>,
): Promise<Warning[]> {
  const changes = services.filter(becomesRouted);
  if (changes.length === 0) return [];
  const stored = await collectItems((await cluster.listNetworks({ filters: {} }, call)).networks);
  const all: Pick<Network, 'id' | 'spec'>[] = [...stored, ...created.map((spec) => ({ id: spec.name, spec }))];
  const isEncryptionOff = getClusterEncryptionMode(await cluster.getCluster({}, call)) === 'off';
  const isIngressUnencrypted =
    isEncryptionOff && stored.some((network) => network.spec.ingress && !isNetworkEncrypted(network));
  return changes.flatMap(({ spec, before }) => {
    const targets = listClusterNetworks(spec.task_template).map(({ target }) => target);
    const serviceNetworks = all.filter(({ id, spec: { name } }) => targets.includes(id) || targets.includes(name));
    const joinsIngress = !before || !usesMesh(before);
    const isInternalOnly = serviceNetworks.length > 0 && serviceNetworks.every((network) => network.spec.internal);
    return [
      ...(before && joinsIngress
        ? [
            createWarning(
              'first_route_restarts',
              'its first route restarts its tasks, since they must join the ingress network',
            ),
          ]
        : []),
      ...(isInternalOnly && joinsIngress
        ? [
            createWarning(
              'route_gives_outbound_access',
              'its networks are internal, but a route gives its tasks outbound access',
            ),
          ]
        : []),
      ...(isIngressUnencrypted && serviceNetworks.some(isNetworkEncrypted) ? [PLAIN_TEXT_WARNING] : []),
    ].map((warning) => prefixWarning(spec.name, warning));
  });
}

const PLAIN_TEXT_WARNING = createWarning(
  'ingress_not_encrypted',
  'it has an encrypted network, but requests travel from the proxies to its tasks in plain text, since the ingress network is not encrypted',
);

export async function listIngressShortageWarnings(
  { services, forecast }: ProposedChanges,
  access: ForecastAccess,
): Promise<Warning[]> {
  const specs = services.filter(becomesRouted).map(({ spec }) => spec);
  const { ingressShortage: missing } = forecast ?? (await fetchForecastOrEmpty(specs, access));
  if (missing === 0) return [];
  const shortage = `${missing} ${pluralize(missing, 'address', 'addresses')}`;
  const advice = formatAddressShortageAdvice({ spec: { name: 'ingress', ingress: true } });
  return [
    createWarning(
      'ingress_addresses_lacking',
      `the ingress network lacks ${shortage} for this change, so tasks will wait. ${advice}`,
    ),
  ];
}

/**
 * A host name has one TLS certificate, even if several services have routes for it. When a change alters the TLS
 * setting of a host name, this warns about the other services that still have the old setting.
 */
export async function listSharedHostWarnings(
  { services, removed = [] }: ProposedChanges,
  { cluster, call }: ClusterAccess<'listRoutes'>,
): Promise<Warning[]> {
  const changed = services.flatMap(({ spec, before }) => {
    const previous = Map.groupBy(before?.routes ?? [], ({ host }) => host);
    return spec.routes.filter((route) => previous.get(route.host)?.some((old) => !isSameTls(old, route)));
  });
  if (changed.length === 0) return [];
  const replaced = new Set([...removed, ...services.map(({ spec }) => spec.name)]);
  const others = (await cluster.listRoutes({}, call)).routes.filter(({ service_name }) => !replaced.has(service_name));
  const texts = others.flatMap(({ route, service_name: name }) =>
    changed.some((changedRoute) => changedRoute.host === route.host && !isSameTls(changedRoute, route))
      ? [
          createWarning(
            'certificate_settings_differ',
            `${route.host} has one certificate, and service ${name} still has ${formatTlsOption(route)}: change that too`,
          ),
        ]
      : [],
  );
  return [...new Set(texts)];
}

/**
 * Warns if a route of another stack will take some of the requests for a new route. That can happen because a user with
 * the role `deploy` may add a route for a host name that nobody serves yet. That route keeps its requests when another
 * stack later gets the host name.
 */
export async function listOverriddenRouteWarnings(
  { services, removed = [] }: ProposedChanges,
  { cluster, call }: ClusterAccess<'listRoutes'>,
): Promise<Warning[]> {
  const gaining = services.filter(gainsRoute);
  if (gaining.length === 0) return [];
  const replaced = new Set([...removed, ...services.map(({ spec }) => spec.name)]);
  const others = (await cluster.listRoutes({}, call)).routes.filter(({ service_name }) => !replaced.has(service_name));
  return gaining.flatMap(({ spec, before }) => {
    const taken = others
      .filter(({ stack }) => stack === '' || stack !== spec.labels[STACK_LABEL])
      .filter(({ route }) => overridesServiceRoute(route, spec) && !overridesServiceRoute(route, before))
      .map(({ route, service_name }) => `${getRouteKey(route)} (service ${service_name})`);
    const text = createWarning(
      'route_overridden',
      `${spec.name}: services outside its stack keep a part of its requests: ${formatShortList(taken)}`,
    );
    return taken.length > 0 ? [text] : [];
  });
}

/**
 * Warns about taking a route that is reserved for a removed stack, which a rollback could bring back. The managers only
 * allow that for an administrator, or for a user with access to both stacks.
 */
export async function listReservedRouteWarnings(
  { services }: ProposedChanges,
  { cluster, call }: ClusterAccess<'listRoutes'>,
): Promise<Warning[]> {
  const gaining = services.filter(gainsRoute);
  if (gaining.length === 0) return [];
  const { reserved } = await cluster.listRoutes({}, call);
  return gaining.flatMap((change) => {
    const { name, labels } = change.spec;
    const gained = listGainedRoutes(change);
    const taken = reserved.filter(({ route, stack }) => stack !== labels[STACK_LABEL] && gained.includes(route));
    return [...Map.groupBy(taken, ({ stack }) => stack)].map(([stack, routes]) =>
      createWarning(
        'reserved_route_taken',
        `${name}: it takes ${formatShortList([...new Set(routes.map(({ route }) => route))])} from the removed stack ${stack}, so "swarm stack rollback ${shellQuote(stack)}" is refused until it gives that up`,
      ),
    );
  });
}

/**
 * Whether the route wins against one of the service's routes: by a longer path, or by an exact host below a wildcard.
 */
const overridesServiceRoute = ({ host, path }: Route, spec: ServiceSpec | null): boolean =>
  (spec?.routes ?? []).some((ownRoute) =>
    ownRoute.host === host ? path.startsWith(`${ownRoute.path}/`) : ownRoute.host === toWildcardHost(host),
  );

/**
 * Warns about programs that listen on the proxies' ports, and would keep the first proxies from starting. There is no
 * warning if the listeners cannot be queried.
 */
export async function listProxyPortWarnings(
  { services }: ProposedChanges,
  { cluster, call }: ClusterAccess<'listRoutes' | 'listNodes' | 'findListeners'>,
): Promise<Warning[]> {
  if (!services.some(({ spec, before }) => spec.routes.length > 0 && !before?.routes.length)) return [];
  try {
    const { proxies } = await cluster.listRoutes({}, call);
    // Once a proxy runs, the listeners are the proxies themselves, and `swarm route ls` shows those that cannot start.
    if (proxies.some(({ status }) => status?.state === 'serving')) return [];
    const { listeners } = await cluster.findListeners({ ports: [...PROXY_PORTS] }, call);
    if (listeners.length === 0) return [];
    const nodes = await collectItems((await cluster.listNodes({ filters: {} }, call)).nodes);
    const names = new Set(nodes.filter(runsProxy).map(getNodeName));
    const remedy = `Stop it, or give the node the label ${PROXY_LABEL}=false`;
    return [...groupListenerHosts(listeners.filter(({ hostname }) => names.has(hostname)))].map(
      ([description, hosts]) =>
        createWarning(
          'proxy_port_taken',
          `${description} on ${formatShortList(hosts)}, so routes cannot be served there. ${remedy}`,
        ),
    );
  } catch (error) {
    if (error instanceof SwarmError) return [];
    throw error;
  }
}

/** A readiness check with a path speaks plain HTTP. */
export function listHttpsCheckWarnings({ name, routes, task_template: { ready } }: ServiceSpec): Warning[] {
  const route = routes.find(({ protocol, port }) => protocol === 'https' && [0, port].includes(ready?.port ?? 0));
  if (!route || !ready?.path) return [];
  return [
    createWarning(
      'ready_check_speaks_http',
      `${name}: x-ready asks port ${route.port} by HTTP, but its route says that it speaks HTTPS. Give x-ready a command, or another port`,
    ),
  ];
}

/**
 * `/networks`: merges the cluster's overlay networks with the local networks of this host's engine. The bridges that
 * back overlays in the engine are hidden from clients. In each handler, `cluster()` returns the managers' API, and
 * throws if this host is no manager. `reads()` returns the read-only part of that API, which some workers serve too.
 */
import { sleep } from '../../lib/clock.js';
import { hasCode, SwarmError, swarmError } from '../../lib/errors.js';
import { collectItems, type LazyList } from '../../lib/listing.js';
import type { GetNetworkResponse } from '../../proto/gen/swarm/v1/GetNetworkResponse.js';
import type { ListRequest } from '../../proto/gen/swarm/v1/ListRequest.js';
import type { Network, NetworkSpec, Task } from '../../proto/types.js';
import { resolveAttachableNetwork, isManagerUnavailable, findClusterNetwork } from '../attach.js';
import { parseForEngine, readRequestBody } from '../../engine/http/body.js';
import type { ApiExchange, RouteHandler } from '../exchange.js';
import { createOkResponse, type ApiResponse } from '../../engine/http/response.js';
import { decodeNetworkSpec, parseNewNetwork, type DockerNetwork } from '../../model/json/network-spec.js';
import { toNetworkJson } from '../../model/json/network.js';
import {
  toOverlayView,
  findNetwork,
  parseOverlay,
  type InspectedNetwork,
  type Overlay,
} from '../../engine/overlays.js';
import { NETWORK_LABEL } from '../../engine/labels.js';
import { parseFilters, parseFlag, formatFilters } from '../../engine/http/query.js';
import { findRestrictedHolder } from '../../model/access/roles.js';
import { requireAdmin } from '../roles.js';
import { sendList } from '../send-list.js';
import { sendEngineReply } from '../../engine/proxy/translate.js';

/** Built-in networks of every engine, which services may use as if they were cluster networks. */
const BUILT_IN_NETWORKS: ReadonlySet<string> = new Set(['host', 'bridge', 'none']);

/** Users whose role is below `admin` (`findRestrictedHolder` returns such a user) only see the cluster's networks. */
export const listNetworks: RouteHandler = async (exchange) => {
  const { query, call, engine, apiVersion, url } = exchange;
  const networkFilters = parseFilters(query);
  if (findRestrictedHolder(call.caller))
    return sendList(exchange, await listOverlays(exchange, networkFilters), (network) => network);
  const reply = await engine.client.fetch('GET', url, { apiVersion, signal: call.signal });
  if (reply.status !== 200) return sendEngineReply(exchange, reply);
  const localNetworks = (JSON.parse(reply.bytes.toString()) as InspectedNetwork[]).filter(
    (network) => !parseOverlay(network),
  );
  return sendList(exchange, concat(await listOverlays(exchange, networkFilters), localNetworks), (network) => network);
};

async function* concat(...lists: LazyList<object>[]): AsyncGenerator<object> {
  for (const list of lists) yield* list;
}

async function* toListEntries(exchange: ApiExchange, networks: LazyList<Network>): AsyncGenerator<object> {
  // A removed network may remain until its last tasks have terminated. It is hidden, or `docker stack deploy` would use
  // it instead of creating a new network.
  for await (const network of networks)
    if (!network.pending_delete) yield omitNewerFields(toListEntry(network), exchange);
}

/**
 * Returns the cluster's networks. If this host cannot read the cluster's state, returns the overlays that its engine
 * has.
 */
async function listOverlays(exchange: ApiExchange, networkFilters: ListRequest['filters']): Promise<LazyList<object>> {
  const { reads, engine, call } = exchange;
  try {
    const { networks } = await reads().listNetworks({ filters: networkFilters }, call);
    return toListEntries(exchange, networks);
  } catch (error) {
    if (!isManagerUnavailable(error)) throw error;
  }
  requireAdmin(call, 'the list of the networks of an engine');
  // The filters apply to the names that clients see, not to the engine's names. So list all of the engine's networks,
  // which are few.
  const engineNetworks = (await engine.client.find<InspectedNetwork[]>('/networks', { signal: call.signal })) ?? [];
  return engineNetworks
    .filter(parseOverlay)
    .map(toOverlayView)
    .filter((network) => matchesFilters(network, networkFilters));
}

function matchesFilters({ Id, Name, Labels }: InspectedNetwork, networkFilters: ListRequest['filters']): boolean {
  const labels = Object.entries(Labels ?? {}).flatMap(([name, value]) => [name, `${name}=${value}`]);
  const matchers: Readonly<Record<string, (value: string) => boolean>> = {
    id: (value) => Id.includes(value),
    name: (value) => Name.includes(value),
    driver: (value) => value === 'overlay',
    scope: (value) => value === 'swarm',
    type: (value) => value === 'custom',
  };
  return Object.entries(networkFilters).every(([key, { values }]) =>
    key === 'label'
      ? values.every((value) => labels.includes(value))
      : values.some((value) => matchers[key]?.(value) ?? true),
  );
}

/**
 * Where a network that a client names was found. `own`: among the engine's local networks. `stored`: in the cluster's
 * store. `overlay`: only as an overlay's bridge in the engine, because this host cannot read the cluster's state
 * (`findClusterNetwork` then returns `'nobody can say'`).
 *
 * The search has Docker's order: a full id or name on this host, an id or name in the cluster, an id prefix on this
 * host.
 */
type NetworkLocation = { own: InspectedNetwork } | { stored: Network } | { overlay: Overlay } | undefined;

async function locateNetwork(exchange: ApiExchange, ref: string, scope = ''): Promise<NetworkLocation> {
  const hostNetworks = await exchange.overlays.listNetworks(exchange.call.signal);
  const getIdAndName = ({ Id: id, Name: name }: InspectedNetwork) => ({ id, name });
  const inScope = hostNetworks.own.filter(({ Scope }) => scope === '' || scope === Scope);
  const exact = inScope.find(({ Id, Name }) => Id === ref || Name === ref);
  if (exact) return { own: exact };
  const stored = scope === '' || scope === 'swarm' ? await findClusterNetwork(exchange, ref) : undefined;
  if (stored === 'nobody can say') {
    const overlay = findNetwork(hostNetworks.overlays, ref, (network) => network);
    if (overlay && scope !== 'local') return { overlay };
  } else if (stored) return { stored };
  const localNetwork = findNetwork(inScope, ref, getIdAndName);
  return localNetwork && { own: localNetwork };
}

export const inspectNetwork: RouteHandler = async (exchange) => {
  const { params, query, engine, apiVersion, call } = exchange;
  const { id = '' } = params;
  const scope = query.get('scope') ?? '';
  const location = await locateNetwork(exchange, id, scope);
  if (!location && scope === 'swarm' && BUILT_IN_NETWORKS.has(id)) return createOkResponse(describeBuiltInNetwork(id));
  if (!location) return throwNotFound(exchange, id);
  if ('stored' in location) return createOkResponse(await buildNetworkDetails(exchange, location.stored.id));
  requireAdmin(call, `the engine's network ${id}`);
  const engineId = 'own' in location ? location.own.Id : location.overlay.engineId;
  const verbose = parseFlag(query, 'verbose') ? '?verbose=true' : '';
  const reply = await engine.client.fetch('GET', `/networks/${engineId}${verbose}`, {
    apiVersion,
    signal: call.signal,
  });
  if ('own' in location || reply.status !== 200) return sendEngineReply(exchange, reply);
  return createOkResponse(toOverlayView(JSON.parse(reply.bytes.toString()) as InspectedNetwork));
};

/** Throws NOT_FOUND. If a manager is available, throws the manager's error, which also suggests a similar name. */
async function throwNotFound({ reads, call }: ApiExchange, ref: string): Promise<never> {
  try {
    await reads().getNetwork({ ref }, call);
  } catch (error) {
    if (!isManagerUnavailable(error)) throw error;
  }
  throw swarmError('NOT_FOUND', { kind: 'network', ref });
}

export const createNetwork: RouteHandler = async (exchange) => {
  const { engine, request, response, url, apiVersion } = exchange;
  const bytes = await readRequestBody(request);
  const body = parseNewNetwork(parseForEngine(bytes));
  const name = body.Name ?? '';
  if (!isSwarmScoped(body)) {
    requireAdmin(exchange.call, 'a network that is no overlay');
    // If a local network had the name of a cluster network, tasks in the cluster network could not run here.
    if (name !== '' && (await isNameTaken(exchange, name))) return nameConflictResponse(name);
    await engine.forward(request, response, await engine.buildVersionedPath(url, apiVersion), bytes);
    return undefined;
  }
  try {
    const Id = await createClusterNetwork(exchange, decodeNetworkSpec(body));
    return { status: 201, body: { Id, Warning: '' } };
  } catch (error) {
    if (!hasCode(error, 'NAME_CONFLICT')) throw error;
    return nameConflictResponse(name);
  }
};

/** How long to wait for the removal of an old network of the same name, and how often to check. */
const REMOVAL_TIMEOUT_MS = 300_000;
const RETRY_MS = 500;

/**
 * Returns the new network's id. Waits while a removed network of that name still has tasks (NETWORK_GOING), since
 * `docker stack deploy` may directly follow `docker stack rm`.
 */
async function createClusterNetwork(exchange: ApiExchange, spec: NetworkSpec): Promise<string> {
  const { cluster, clock, call } = exchange;
  const deadline = clock.monotonic() + REMOVAL_TIMEOUT_MS;
  for (;;) {
    try {
      return (await cluster().createNetwork({ spec }, call)).id;
    } catch (error) {
      if (!hasCode(error, 'NETWORK_GOING') || clock.monotonic() >= deadline || call.signal.aborted) throw error;
    }
    await sleep(clock, RETRY_MS);
  }
}

/** Scripts match this message, so it must not change. */
const nameConflictResponse = (name: string): ApiResponse => ({
  status: 409,
  body: { message: `network with name ${name} already exists` },
});

/** Whether the cluster has a network of that name, as far as this host can tell. */
async function isNameTaken({ reads, call }: ApiExchange, name: string): Promise<boolean> {
  try {
    const { networks } = await reads().listNetworks({ filters: { name: { values: [name] } } }, call);
    return (await collectItems(networks)).some(({ spec }) => spec.name === name);
  } catch (error) {
    if (isManagerUnavailable(error)) return false;
    throw error;
  }
}

export const removeNetwork: RouteHandler = async (exchange) => {
  const { params, engine, apiVersion, url, call, cluster } = exchange;
  const location = await locateNetwork(exchange, params.id ?? '');
  if (!location || 'own' in location) {
    requireAdmin(call, 'the removal of a network that is no overlay');
    return sendEngineReply(exchange, await engine.client.fetch('DELETE', url, { apiVersion, signal: call.signal }));
  }
  // On a host without a manager, this throws an error that says so. With `when_unused`, a network that no service uses
  // any more is removed when its last task has ended.
  await cluster().removeNetwork(
    { ref: 'stored' in location ? location.stored.id : location.overlay.id, when_unused: true },
    call,
  );
  return { status: 204 };
};

/** Removes unused networks. The engine's bridges that back overlays are left to the managers. */
export const pruneNetworks: RouteHandler = async (exchange) => {
  const { query, engine, apiVersion, call } = exchange;
  const networkFilters = parseFilters(query);
  const withoutOverlays = {
    ...networkFilters,
    'label!': { values: [...(networkFilters['label!']?.values ?? []), NETWORK_LABEL] },
  };
  const path = `/networks/prune?filters=${encodeURIComponent(formatFilters(withoutOverlays))}`;
  const reply = await engine.client.fetch('POST', path, { apiVersion, signal: call.signal });
  if (reply.status !== 200 || !isManager(exchange) || networkFilters.until) return sendEngineReply(exchange, reply);
  const { NetworksDeleted } = JSON.parse(reply.bytes.toString()) as { NetworksDeleted: string[] | null };
  const removed = NetworksDeleted ?? [];
  try {
    for await (const name of pruneClusterNetworks(exchange, networkFilters)) removed.push(name);
  } catch (error) {
    // As in Docker, errors of the cluster are ignored: without a leader, `docker system prune` must still go on to
    // prune images.
    if (!(error instanceof SwarmError)) throw error;
  }
  return createOkResponse({ NetworksDeleted: removed.length > 0 ? removed : null });
};

/** Removes the cluster's unused networks, and yields their names. */
async function* pruneClusterNetworks(
  { cluster, call }: ApiExchange,
  networkFilters: ListRequest['filters'],
): AsyncGenerator<string> {
  const { networks } = await cluster().listNetworks(
    { filters: networkFilters.label ? { label: networkFilters.label } : {} },
    call,
  );
  const excludedLabels = networkFilters['label!']?.values ?? [];
  for await (const { id, spec } of networks) {
    const labels = Object.entries(spec.labels).flatMap(([name, value]) => [name, `${name}=${value}`]);
    if (spec.ingress || excludedLabels.some((label) => labels.includes(label))) continue;
    try {
      await cluster().removeNetwork({ ref: id, when_unused: false }, call);
      yield spec.name;
    } catch (error) {
      if (!hasCode(error, 'IN_USE') && !hasCode(error, 'NOT_FOUND')) throw error;
    }
  }
}

/** Has the engine connect the container, using the engine's name for the network. */
export const connectContainer: RouteHandler = async (exchange) => {
  const { engine, host, call } = exchange;
  const name = await resolveAttachableNetwork(exchange, getNetworkRef(exchange));
  const path = `/networks/${encodeURIComponent(name)}`;
  const engineNetwork = await engine.client.find<InspectedNetwork>(path, { signal: call.signal });
  if (!engineNetwork && host.status().state === 'active') throw swarmError('NETWORK_NOT_FOUND', { name });
  const overlay = engineNetwork && parseOverlay(engineNetwork);
  if (!overlay) return forwardMembershipChange(exchange, 'connect', name);
  const body = await readRequestBody(exchange.request);
  const reply = await engine.client.fetch('POST', `${path}/connect`, {
    apiVersion: exchange.apiVersion,
    body,
    signal: call.signal,
  });
  const [, container] = /endpoint with name (\S+) already exists/.exec(reply.bytes.toString()) ?? [];
  if (container === undefined) return sendEngineReply(exchange, reply);
  // Responds as Docker Swarm does, since clients check the status code.
  return { status: 409, body: { message: `${container} is already attached to network ${overlay.name}` } };
};

export const disconnectContainer: RouteHandler = async (exchange) => {
  const { overlays } = await exchange.overlays.listNetworks(exchange.call.signal);
  const ref = getNetworkRef(exchange);
  return forwardMembershipChange(
    exchange,
    'disconnect',
    findNetwork(overlays, ref, (network) => network)?.engineName ?? ref,
  );
};

const getNetworkRef = ({ params }: ApiExchange): string => params.id ?? '';

async function forwardMembershipChange(
  exchange: ApiExchange,
  verb: 'connect' | 'disconnect',
  name: string,
): Promise<undefined> {
  const { engine, apiVersion, request, response } = exchange;
  const path = await engine.buildVersionedPath(`/networks/${encodeURIComponent(name)}/${verb}`, apiVersion);
  await engine.forward(request, response, path);
  return undefined;
}

function isManager({ cluster }: ApiExchange): boolean {
  try {
    cluster();
    return true;
  } catch {
    return false;
  }
}

/** Returns a network as `docker network inspect` shows it. Starts over if one of its services is removed meanwhile. */
async function buildNetworkDetails(exchange: ApiExchange, ref: string): Promise<object> {
  const { reads, call, query } = exchange;
  const networkResponse = await reads().getNetwork({ ref }, call);
  const [list, tasks] = await Promise.all([
    reads().listNodes({ filters: {} }, call),
    listNetworkTasks(exchange, networkResponse),
  ]);
  const nodes = await collectItems(list.nodes);
  if (!tasks) return buildNetworkDetails(exchange, ref);
  return omitNewerFields(
    toNetworkJson(networkResponse, { nodes, tasks, verbose: parseFlag(query, 'verbose') }),
    exchange,
  );
}

/** The minor API version (48 for 1.48) that introduced each of a network's newer fields. */
const FIELD_SINCE: Readonly<Record<string, number>> = { EnableIPv4: 48, Status: 52 };

const omitNewerFields = (network: object, { api }: ApiExchange): object =>
  Object.fromEntries(Object.entries(network).filter(([field]) => api >= (FIELD_SINCE[field] ?? 0)));

/** Returns undefined if one of the services was removed meanwhile. */
async function listNetworkTasks(
  { reads, call }: ApiExchange,
  { services }: GetNetworkResponse,
): Promise<Task[] | undefined> {
  if (services.length === 0) return [];
  const service = { values: services.map(({ id }) => id) };
  try {
    return await collectItems((await reads().listTasks({ filters: { service } }, call)).tasks);
  } catch (error) {
    if (hasCode(error, 'NOT_FOUND')) return undefined;
    throw error;
  }
}

/** Returns a network as lists show it: without its members and their addresses. */
function toListEntry(network: Network): object {
  const empty = { network, members: [], addresses_used: 0, addresses_total: 0, services: [] };
  const description = toNetworkJson(empty, { nodes: [], tasks: [], verbose: false });
  return { ...description, Peers: undefined, Status: undefined, AddressesInUse: undefined, Reserved: undefined };
}

const describeBuiltInNetwork = (name: string): object => ({
  Name: name,
  Id: name,
  Scope: 'swarm',
  Driver: name,
  Options: {},
});

const isSwarmScoped = ({ Driver, Scope }: DockerNetwork): boolean => Driver === 'overlay' || Scope === 'swarm';

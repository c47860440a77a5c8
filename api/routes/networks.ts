/**
 * `/networks`: merges the cluster's overlay networks with the local networks of this host's engine. The bridges that
 * back overlays in the engine are hidden from clients.
 */
import { sleep } from '../../lib/clock.js';
import { hasCode, SwarmError, swarmError } from '../../lib/errors.js';
import { collect, type Listing } from '../../lib/listing.js';
import type { GetNetworkResponse } from '../../proto/gen/swarm/v1/GetNetworkResponse.js';
import type { ListRequest } from '../../proto/gen/swarm/v1/ListRequest.js';
import type { Network, NetworkSpec, Task } from '../../proto/types.js';
import { attachable, cannotSay, findStored } from '../attach.js';
import { parseForEngine, readBytes } from '../../engine/http/body.js';
import type { Exchange, Route } from '../exchange.js';
import { ok, type Answer } from '../../engine/http/answer.js';
import { readNetworkSpec, readNewNetwork, type DockerNetwork } from '../../model/json/network-spec.js';
import { describeNetwork } from '../../model/json/network.js';
import { asOverlay, findNetwork, overlayOf, type EngineNetwork, type Overlay } from '../../engine/overlays.js';
import { NETWORK_LABEL } from '../../engine/labels.js';
import { filters, flag, filtersText } from '../../engine/http/query.js';
import { limitedHolder } from '../../model/access/roles.js';
import { checkAdmin } from '../roles.js';
import { sendList } from '../send-list.js';
import { pass } from '../../engine/proxy/translated.js';

/** Built-in networks of every engine, which services may use as if they were cluster networks. */
const OF_EVERY_NODE: ReadonlySet<string> = new Set(['host', 'bridge', 'none']);

export const listNetworks: Route = async (exchange) => {
  const { query, call, engine, asked, url } = exchange;
  const wanted = filters(query);
  if (limitedHolder(call.caller)) return sendList(exchange, await overlaysOf(exchange, wanted), (network) => network);
  const answer = await engine.client.ask('GET', url, { asked, signal: call.signal });
  if (answer.status !== 200) return pass(exchange, answer);
  const own = (JSON.parse(answer.bytes.toString()) as EngineNetwork[]).filter((network) => !overlayOf(network));
  return sendList(exchange, concat(await overlaysOf(exchange, wanted), own), (network) => network);
};

async function* concat(...lists: Listing<object>[]): AsyncGenerator<object> {
  for (const list of lists) yield* list;
}

async function* shownInList(exchange: Exchange, networks: Listing<Network>): AsyncGenerator<object> {
  // A removed network may remain until its last tasks have terminated. It is hidden, or `docker stack deploy` would use
  // it instead of creating a new network.
  for await (const network of networks) if (!network.pending_delete) yield inVersion(listed(network), exchange);
}

/**
 * Returns the cluster's networks. If this host cannot read the cluster's state, returns the overlays that its engine
 * has.
 */
async function overlaysOf(exchange: Exchange, wanted: ListRequest['filters']): Promise<Listing<object>> {
  const { reads, engine, call } = exchange;
  try {
    const { networks } = await reads().listNetworks({ filters: wanted }, call);
    return shownInList(exchange, networks);
  } catch (error) {
    if (!cannotSay(error)) throw error;
  }
  checkAdmin(call, 'the list of the networks of an engine');
  // The filters apply to the names that clients see, not to the engine's names. So list all of the engine's networks,
  // which are few.
  const all = (await engine.client.find<EngineNetwork[]>('/networks', { signal: call.signal })) ?? [];
  return all
    .filter(overlayOf)
    .map(asOverlay)
    .filter((network) => fits(network, wanted));
}

function fits({ Id, Name, Labels }: EngineNetwork, wanted: ListRequest['filters']): boolean {
  const labels = Object.entries(Labels ?? {}).flatMap(([name, value]) => [name, `${name}=${value}`]);
  const is: Readonly<Record<string, (value: string) => boolean>> = {
    id: (value) => Id.includes(value),
    name: (value) => Name.includes(value),
    driver: (value) => value === 'overlay',
    scope: (value) => value === 'swarm',
    type: (value) => value === 'custom',
  };
  return Object.entries(wanted).every(([key, { values }]) =>
    key === 'label'
      ? values.every((value) => labels.includes(value))
      : values.some((value) => is[key]?.(value) ?? true),
  );
}

/**
 * Where a network that a client names was found: among the engine's local networks (`own`), in the cluster's store
 * (`stored`), or only as an overlay's bridge in the engine (`overlay`). The search has Docker's order: a full id or
 * name on this host, an id or name in the cluster, an id prefix on this host.
 */
type Located = { own: EngineNetwork } | { stored: Network } | { overlay: Overlay } | undefined;

async function locate(exchange: Exchange, ref: string, scope = ''): Promise<Located> {
  const here = await exchange.overlays.here(exchange.call.signal);
  const idAndName = ({ Id: id, Name: name }: EngineNetwork) => ({ id, name });
  const ofScope = here.own.filter(({ Scope }) => scope === '' || scope === Scope);
  const exact = ofScope.find(({ Id, Name }) => Id === ref || Name === ref);
  if (exact) return { own: exact };
  const stored = scope === '' || scope === 'swarm' ? await findStored(exchange, ref) : undefined;
  if (stored === 'nobody can say') {
    const overlay = findNetwork(here.overlays, ref, (one) => one);
    if (overlay && scope !== 'local') return { overlay };
  } else if (stored) return { stored };
  const own = findNetwork(ofScope, ref, idAndName);
  return own && { own };
}

export const inspectNetwork: Route = async (exchange) => {
  const { params, query, engine, asked, call } = exchange;
  const { id = '' } = params;
  const scope = query.get('scope') ?? '';
  const found = await locate(exchange, id, scope);
  if (!found && scope === 'swarm' && OF_EVERY_NODE.has(id)) return ok(ofEveryNode(id));
  if (!found) return missing(exchange, id);
  if ('stored' in found) return ok(await described(exchange, found.stored.id));
  checkAdmin(call, `the engine's network ${id}`);
  const engineId = 'own' in found ? found.own.Id : found.overlay.engineId;
  const verbose = flag(query, 'verbose') ? '?verbose=true' : '';
  const answer = await engine.client.ask('GET', `/networks/${engineId}${verbose}`, { asked, signal: call.signal });
  if ('own' in found || answer.status !== 200) return pass(exchange, answer);
  return ok(asOverlay(JSON.parse(answer.bytes.toString()) as EngineNetwork));
};

/** Throws NOT_FOUND. If a manager is available, throws the manager's error, which also suggests a similar name. */
async function missing({ reads, call }: Exchange, ref: string): Promise<never> {
  try {
    await reads().getNetwork({ ref }, call);
  } catch (error) {
    if (!cannotSay(error)) throw error;
  }
  throw swarmError('NOT_FOUND', { kind: 'network', ref });
}

export const createNetwork: Route = async (exchange) => {
  const { engine, request, response, url, asked } = exchange;
  const bytes = await readBytes(request);
  const body = readNewNetwork(parseForEngine(bytes));
  const name = body.Name ?? '';
  if (!isOfSwarm(body)) {
    checkAdmin(exchange.call, 'a network that is no overlay');
    // If a local network had the name of a cluster network, tasks in the cluster network could not run here.
    if (name !== '' && (await isTaken(exchange, name))) return nameConflict(name);
    await engine.forward(request, response, await engine.pathOf(url, asked), bytes);
    return undefined;
  }
  try {
    const Id = await created(exchange, readNetworkSpec(body));
    return { status: 201, body: { Id, Warning: '' } };
  } catch (error) {
    if (!hasCode(error, 'NAME_CONFLICT')) throw error;
    return nameConflict(name);
  }
};

/** How long to wait for the removal of an old network of the same name, and how often to check. */
const GONE_MS = 300_000;
const RETRY_MS = 500;

/**
 * Returns the new network's id. Waits if an old network of that name still has tasks, since `docker stack deploy` may
 * directly follow `docker stack rm`.
 */
async function created(exchange: Exchange, spec: NetworkSpec): Promise<string> {
  const { cluster, clock, call } = exchange;
  const end = clock.monotonic() + GONE_MS;
  for (;;) {
    try {
      return (await cluster().createNetwork({ spec }, call)).id;
    } catch (error) {
      if (!hasCode(error, 'NETWORK_GOING') || clock.monotonic() >= end || call.signal.aborted) throw error;
    }
    await sleep(clock, RETRY_MS);
  }
}

/** Scripts match this message, so it must not change. */
const nameConflict = (name: string): Answer => ({
  status: 409,
  body: { message: `network with name ${name} already exists` },
});

/** Whether the cluster has a network of that name, as far as this host can tell. */
async function isTaken({ reads, call }: Exchange, name: string): Promise<boolean> {
  try {
    const { networks } = await reads().listNetworks({ filters: { name: { values: [name] } } }, call);
    return (await collect(networks)).some(({ spec }) => spec.name === name);
  } catch (error) {
    if (cannotSay(error)) return false;
    throw error;
  }
}

export const removeNetwork: Route = async (exchange) => {
  const { params, engine, asked, url, call, cluster } = exchange;
  const found = await locate(exchange, params.id ?? '');
  if (!found || 'own' in found) {
    checkAdmin(call, 'the removal of a network that is no overlay');
    return pass(exchange, await engine.client.ask('DELETE', url, { asked, signal: call.signal }));
  }
  // On a host without a manager, this throws an error that says so.
  await cluster().removeNetwork(
    { ref: 'stored' in found ? found.stored.id : found.overlay.id, when_unused: true },
    call,
  );
  return { status: 204 };
};

/** Removes unused networks. The engine's bridges that back overlays are left to the managers. */
export const pruneNetworks: Route = async (exchange) => {
  const { query, engine, asked, call } = exchange;
  const wanted = filters(query);
  const withoutOurs = { ...wanted, 'label!': { values: [...(wanted['label!']?.values ?? []), NETWORK_LABEL] } };
  const path = `/networks/prune?filters=${encodeURIComponent(filtersText(withoutOurs))}`;
  const answer = await engine.client.ask('POST', path, { asked, signal: call.signal });
  if (answer.status !== 200 || !isManager(exchange) || wanted.until) return pass(exchange, answer);
  const { NetworksDeleted } = JSON.parse(answer.bytes.toString()) as { NetworksDeleted: string[] | null };
  const removed = NetworksDeleted ?? [];
  try {
    for await (const name of pruneStored(exchange, wanted)) removed.push(name);
  } catch (error) {
    // As in Docker, errors of the cluster are ignored: without a leader, `docker system prune` must still go on to
    // prune images.
    if (!(error instanceof SwarmError)) throw error;
  }
  return ok({ NetworksDeleted: removed.length > 0 ? removed : null });
};

/** Removes the cluster's unused networks, and yields their names. */
async function* pruneStored({ cluster, call }: Exchange, wanted: ListRequest['filters']): AsyncGenerator<string> {
  const { networks } = await cluster().listNetworks({ filters: wanted.label ? { label: wanted.label } : {} }, call);
  const unwanted = wanted['label!']?.values ?? [];
  for await (const { id, spec } of networks) {
    const labels = Object.entries(spec.labels).flatMap(([name, value]) => [name, `${name}=${value}`]);
    if (spec.ingress || unwanted.some((one) => labels.includes(one))) continue;
    try {
      await cluster().removeNetwork({ ref: id, when_unused: false }, call);
      yield spec.name;
    } catch (error) {
      if (!hasCode(error, 'IN_USE') && !hasCode(error, 'NOT_FOUND')) throw error;
    }
  }
}

/** Has the engine connect the container, using the engine's name for the network. */
export const connect: Route = async (exchange) => {
  const { engine, host, call } = exchange;
  const name = await attachable(exchange, refOf(exchange));
  const path = `/networks/${encodeURIComponent(name)}`;
  const here = await engine.client.find<EngineNetwork>(path, { signal: call.signal });
  if (!here && host.status().state === 'active') throw swarmError('NETWORK_NOT_FOUND', { name });
  const overlay = here && overlayOf(here);
  if (!overlay) return changeMember(exchange, 'connect', name);
  const body = await readBytes(exchange.request);
  const answer = await engine.client.ask('POST', `${path}/connect`, {
    asked: exchange.asked,
    body,
    signal: call.signal,
  });
  const [, container] = /endpoint with name (\S+) already exists/.exec(answer.bytes.toString()) ?? [];
  if (container === undefined) return pass(exchange, answer);
  // Responds as Docker Swarm does, since clients check the status code.
  return { status: 409, body: { message: `${container} is already attached to network ${overlay.name}` } };
};

export const disconnect: Route = async (exchange) => {
  const { overlays } = await exchange.overlays.here(exchange.call.signal);
  const ref = refOf(exchange);
  return changeMember(exchange, 'disconnect', findNetwork(overlays, ref, (one) => one)?.engineName ?? ref);
};

const refOf = ({ params }: Exchange): string => params.id ?? '';

async function changeMember(exchange: Exchange, verb: 'connect' | 'disconnect', name: string): Promise<undefined> {
  const { engine, asked, request, response } = exchange;
  const path = await engine.pathOf(`/networks/${encodeURIComponent(name)}/${verb}`, asked);
  await engine.forward(request, response, path);
  return undefined;
}

function isManager({ cluster }: Exchange): boolean {
  try {
    cluster();
    return true;
  } catch {
    return false;
  }
}

async function described(exchange: Exchange, ref: string): Promise<object> {
  const { reads, call, query } = exchange;
  const answer = await reads().getNetwork({ ref }, call);
  const [list, tasks] = await Promise.all([reads().listNodes({ filters: {} }, call), tasksOf(exchange, answer)]);
  const nodes = await collect(list.nodes);
  if (!tasks) return described(exchange, ref);
  return inVersion(describeNetwork(answer, { nodes, tasks, verbose: flag(query, 'verbose') }), exchange);
}

/** The API version that introduced each of a network's newer fields. */
const TELLS_SINCE: Readonly<Record<string, number>> = { EnableIPv4: 48, Status: 52 };

const inVersion = (network: object, { api }: Exchange): object =>
  Object.fromEntries(Object.entries(network).filter(([field]) => api >= (TELLS_SINCE[field] ?? 0)));

/** Returns undefined if one of the services was removed meanwhile. */
async function tasksOf({ reads, call }: Exchange, { services }: GetNetworkResponse): Promise<Task[] | undefined> {
  if (services.length === 0) return [];
  const service = { values: services.map(({ id }) => id) };
  try {
    return await collect((await reads().listTasks({ filters: { service } }, call)).tasks);
  } catch (error) {
    if (hasCode(error, 'NOT_FOUND')) return undefined;
    throw error;
  }
}

/** Returns a network as lists show it: without its members and their addresses. */
function listed(network: Network): object {
  const empty = { network, members: [], addresses_used: 0, addresses_total: 0, services: [] };
  const told = describeNetwork(empty, { nodes: [], tasks: [], verbose: false });
  return { ...told, Peers: undefined, Status: undefined, AddressesInUse: undefined, Reserved: undefined };
}

const ofEveryNode = (name: string): object => ({ Name: name, Id: name, Scope: 'swarm', Driver: name, Options: {} });

const isOfSwarm = ({ Driver, Scope }: DockerNetwork): boolean => Driver === 'overlay' || Scope === 'swarm';

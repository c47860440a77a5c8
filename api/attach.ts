/**
 * Resolves network names for standalone containers (`docker run --network`, `docker network connect`). The engine has
 * each overlay network of the cluster as a local bridge, which may have another name.
 */
import { sleep, type Millis } from '../lib/clock.js';
import { hasCode, swarmError, SwarmError } from '../lib/errors.js';
import { limits } from '../lib/limits.js';
import { makeNetwork } from '../proto/objects.js';
import type { Network } from '../proto/types.js';
import type { ApiExchange } from './exchange.js';
import { findNetwork, type EngineNetworkList, type Overlay } from '../engine/overlays.js';

/** Network modes that every engine has, including the empty name. They need no lookup. */
const BUILT_IN_NETWORK = /^(|default|bridge|host|none|container:.*)$/;
const POLL_INTERVAL: Millis = 200;

/**
 * Returns the engine's name for the network that a client names. Networks that exist only in the engine
 * (`localNetworks.own`) keep their names. A node creates the cluster's networks in its engine after a short delay, so
 * this polls until the network exists. Throws NETWORK_NOT_FOUND, NOT_ATTACHABLE, NETWORK_UNUSABLE.
 */
export async function resolveAttachableNetwork(exchange: ApiExchange, ref: string): Promise<string> {
  if (BUILT_IN_NETWORK.test(ref)) return ref;
  const { overlays, clock, call } = exchange;
  for (const startedAt = clock.monotonic(); ; await sleep(clock, POLL_INTERVAL, call.signal)) {
    const localNetworks = await overlays.listNetworks(call.signal);
    if (localNetworks.own.some(({ Id, Name }) => Id === ref || Name === ref)) return ref;
    const lookup = await lookUpNetwork(exchange, ref, localNetworks);
    if (lookup.name !== undefined) return lookup.name;
    if (clock.monotonic() - startedAt > lookup.timeout) return resolveAfterTimeout(lookup.isClusterNetwork, ref);
  }
}

interface NetworkLookup {
  /** The network's name in the engine. Undefined if the engine does not have the network yet. */
  name?: string;
  /** How long to wait for the network to appear in the engine. */
  timeout: Millis;
  /** Whether the cluster is known to have this network. */
  isClusterNetwork: boolean;
}

/**
 * Looks the network up once. If this host cannot read the cluster's state, it does not know whether the network will
 * ever appear, so it waits only for `attach_guess_ms`, which is shorter than the usual `attach_wait_ms`. It does not
 * wait at all if the engine has a network of that name, or if the host is not an active node.
 */
async function lookUpNetwork(
  exchange: ApiExchange,
  ref: string,
  { overlays, own: engineNetworks }: EngineNetworkList,
): Promise<NetworkLookup> {
  const { host } = exchange;
  const clusterNetwork = await findClusterNetwork(exchange, ref);
  if (clusterNetwork === 'nobody can say') {
    const overlay = findNetwork(overlays, ref, (candidate) => candidate);
    const isEngineNetwork = findNetwork(engineNetworks, ref, ({ Id: id, Name: name }) => ({ id, name })) !== undefined;
    const timeout = isEngineNetwork || host.status().state !== 'active' ? 0 : limits.attach_guess_ms;
    return { ...(overlay && { name: getAttachableName(overlay) }), timeout, isClusterNetwork: false };
  }
  if (!clusterNetwork) {
    // The bridge of a removed network may still exist under this name. If there is no such bridge, the engine rejects
    // the unknown name with its own error.
    if (findNetwork(overlays, ref, (candidate) => candidate)) throw swarmError('NETWORK_NOT_FOUND', { name: ref });
    return { name: ref, timeout: 0, isClusterNetwork: false };
  }
  if (!clusterNetwork.spec.attachable) throw swarmError('NOT_ATTACHABLE', { name: clusterNetwork.spec.name });
  const overlay = overlays.find(({ id, isAttachable }) => id === clusterNetwork.id && isAttachable);
  return {
    ...(overlay && { name: getAttachableName(overlay) }),
    timeout: limits.attach_wait_ms,
    isClusterNetwork: true,
  };
}

function getAttachableName({ name, engineName, isAttachable }: Overlay): string {
  if (!isAttachable) throw swarmError('NOT_ATTACHABLE', { name });
  return engineName;
}

function resolveAfterTimeout(isClusterNetwork: boolean, name: string): string {
  if (!isClusterNetwork) return name; // the engine reports that the network is unknown
  const detail = `this node did not create it within ${limits.attach_wait_ms / 1000} s: "swarm network verify" shows why`;
  throw swarmError('NETWORK_UNUSABLE', { name, detail });
}

/**
 * Returns the cluster's network, or undefined if there is none. Returns 'nobody can say' if this host cannot read the
 * cluster's state, as on most workers and on managers without a quorum.
 */
export async function findClusterNetwork(
  { reads, call }: ApiExchange,
  ref: string,
): Promise<Network | undefined | 'nobody can say'> {
  try {
    return makeNetwork((await reads().getNetwork({ ref }, call)).network ?? {});
  } catch (error) {
    if (hasCode(error, 'NOT_FOUND')) return undefined;
    if (isManagerUnavailable(error)) return 'nobody can say';
    throw error;
  }
}

/**
 * Whether the error means that this host has no manager that can answer. Only the networks in the host's engine are
 * known then.
 */
export const isManagerUnavailable = (error: unknown): boolean =>
  error instanceof SwarmError && error.httpStatus === 503;

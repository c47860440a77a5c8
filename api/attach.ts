/**
 * Resolves network names for standalone containers (`docker run --network`, `docker network connect`). The engine has
 * each overlay network of the cluster as a local bridge, which may have another name.
 */
import { sleep, type Millis } from '../lib/clock.js';
import { hasCode, swarmError, SwarmError } from '../lib/errors.js';
import { limits } from '../lib/limits.js';
import { makeNetwork } from '../proto/objects.js';
import type { Network } from '../proto/types.js';
import type { Exchange } from './exchange.js';
import { findNetwork, type NetworksHere, type Overlay } from '../engine/overlays.js';

const OF_THE_ENGINE = /^(|default|bridge|host|none|container:.*)$/;
const LOOK_EVERY: Millis = 200;

/**
 * Returns the engine's name for the network that a client names. A node creates the cluster's networks in its engine
 * after a short delay, so this polls until the network exists. Throws NETWORK_NOT_FOUND, NOT_ATTACHABLE,
 * NETWORK_UNUSABLE.
 */
export async function attachable(exchange: Exchange, ref: string): Promise<string> {
  if (OF_THE_ENGINE.test(ref)) return ref;
  const { overlays, clock, call } = exchange;
  for (const begin = clock.monotonic(); ; await sleep(clock, LOOK_EVERY, call.signal)) {
    const here = await overlays.here(call.signal);
    if (here.own.some(({ Id, Name }) => Id === ref || Name === ref)) return ref;
    const found = await look(exchange, ref, here);
    if (found.name !== undefined) return found.name;
    if (clock.monotonic() - begin > found.patience) return giveUp(found.isCertain, ref);
  }
}

interface Found {
  /** The network's name in the engine. Undefined if the engine does not have the network yet. */
  name?: string;
  /** How long to wait for the network to appear in the engine. */
  patience: Millis;
  /** Whether the cluster is known to have this network. */
  isCertain: boolean;
}

async function look(exchange: Exchange, ref: string, { overlays, own }: NetworksHere): Promise<Found> {
  const { host } = exchange;
  const stored = await findStored(exchange, ref);
  if (stored === 'nobody can say') {
    const overlay = findNetwork(overlays, ref, (one) => one);
    const isOwn = findNetwork(own, ref, ({ Id: id, Name: name }) => ({ id, name })) !== undefined;
    const patience = isOwn || host.status().state !== 'active' ? 0 : limits.attach_guess_ms;
    return { ...(overlay && { name: nameOf(overlay) }), patience, isCertain: false };
  }
  if (!stored) {
    // The bridge of a removed network may still exist under this name. If there is no such bridge, the engine rejects
    // the unknown name with its own error.
    if (findNetwork(overlays, ref, (one) => one)) throw swarmError('NETWORK_NOT_FOUND', { name: ref });
    return { name: ref, patience: 0, isCertain: false };
  }
  if (!stored.spec.attachable) throw swarmError('NOT_ATTACHABLE', { name: stored.spec.name });
  const overlay = overlays.find(({ id, isAttachable }) => id === stored.id && isAttachable);
  return { ...(overlay && { name: nameOf(overlay) }), patience: limits.attach_wait_ms, isCertain: true };
}

function nameOf({ name, engineName, isAttachable }: Overlay): string {
  if (!isAttachable) throw swarmError('NOT_ATTACHABLE', { name });
  return engineName;
}

function giveUp(isCertain: boolean, name: string): string {
  if (!isCertain) return name; // the engine reports that the network is unknown
  const detail = `this node did not create it within ${limits.attach_wait_ms / 1000} s: "swarm network verify" shows why`;
  throw swarmError('NETWORK_UNUSABLE', { name, detail });
}

/**
 * Returns the cluster's network, or undefined if there is none. Returns 'nobody can say' if this host cannot read the
 * cluster's state, as on most workers and on managers without a quorum.
 */
export async function findStored(
  { reads, call }: Exchange,
  ref: string,
): Promise<Network | undefined | 'nobody can say'> {
  try {
    return makeNetwork((await reads().getNetwork({ ref }, call)).network ?? {});
  } catch (error) {
    if (hasCode(error, 'NOT_FOUND')) return undefined;
    if (cannotSay(error)) return 'nobody can say';
    throw error;
  }
}

/**
 * Whether the error means that this host has no manager that can answer. Only the networks in the host's engine are
 * known then.
 */
export const cannotSay = (error: unknown): boolean => error instanceof SwarmError && error.httpStatus === 503;

/**
 * Finds the WireGuard endpoint (address and port) at which a peer responds. WireGuard itself follows a peer to wherever
 * its last authentic packet came from, so an endpoint that works is left alone. While the peer does not respond, its
 * candidate addresses are tried in turn. Pure.
 */
import type { Millis } from '../../../lib/clock.js';
import { canonicalizeAddress } from '../../../lib/ip.js';
import type { NetworkPeer } from '../../../proto/gen/swarm/v1/NetworkPeer.js';
import { formatAddr } from '../../../proto/rpc/address.js';
import type { WireguardPeer } from '../wireguard.js';

/**
 * How long each candidate address is tried. WireGuard repeats a handshake after a little more than 5 s, so each
 * candidate gets one handshake.
 */
export const ENDPOINT_ATTEMPT_DURATION: Millis = 6_000;
/** A peer that has not replied to data for this long counts as disconnected. WireGuard replies to data within 10 s. */
const REPLY_TIMEOUT: Millis = 15_000;
/**
 * A reply is expected only after more than this many bytes were sent, since keepalives get no reply. All keepalives
 * between two handshakes add up to less than this.
 */
const KEEPALIVE_BYTES = 400;

export interface EndpointSearch {
  /** The peer's addresses, beginning with the one that it announces. */
  candidates: readonly string[];
  /** How many candidates were tried before the current one, and when the current attempt began. */
  attempt: number;
  attemptAt: Millis;
  /** WireGuard's byte counters when data last arrived from the peer. */
  lastCounters: Pick<WireguardPeer, 'received' | 'sent'>;
  /** Since when data was sent to the peer without a reply. */
  awaitingReplySince: Millis | undefined;
  isConnected: boolean;
}

export interface EndpointSearchInput {
  peer: Pick<NetworkPeer, 'addr' | 'other_addrs' | 'encryption'>;
  port: number;
  /** The peer's state on the WireGuard device. Undefined if the device does not have the peer. */
  found: WireguardPeer | undefined;
  now: Millis;
}

/** Returns the next state, and the endpoint that the peer must have. */
export function chooseEndpoint(
  previousSearch: EndpointSearch | undefined,
  input: EndpointSearchInput,
): { search: EndpointSearch; endpoint: string } {
  const { peer, port, found: devicePeer, now } = input;
  const candidates = [peer.addr, ...peer.other_addrs].map(canonicalizeAddress);
  const formatCandidate = (attempt: number): string =>
    formatAddr({ host: candidates[attempt % candidates.length] ?? peer.addr, port });
  const counters = { received: devicePeer?.received ?? 0, sent: devicePeer?.sent ?? 0 };
  const initial: EndpointSearch = {
    candidates,
    attempt: 0,
    attemptAt: now,
    lastCounters: counters,
    awaitingReplySince: undefined,
    isConnected: false,
  };
  const movedIndex =
    previousSearch && devicePeer && findMovedCandidate(previousSearch.candidates, candidates, devicePeer.endpoint);
  if (!devicePeer || movedIndex !== undefined)
    return { search: { ...initial, attempt: movedIndex ?? 0 }, endpoint: formatCandidate(movedIndex ?? 0) };
  const { endpoint, hasHandshake } = devicePeer;
  if (previousSearch?.lastCounters.received !== counters.received)
    return { search: { ...initial, isConnected: hasHandshake }, endpoint };
  const awaitingReplySince =
    previousSearch.awaitingReplySince ??
    (counters.sent - previousSearch.lastCounters.sent > KEEPALIVE_BYTES ? now : undefined);
  const isConnected = hasHandshake && now - (awaitingReplySince ?? now) < REPLY_TIMEOUT;
  const search = { ...previousSearch, candidates, awaitingReplySince, isConnected };
  if (isConnected || now - previousSearch.attemptAt < ENDPOINT_ATTEMPT_DURATION) return { search, endpoint };
  // A peer whose encryption is `idle` is down or has not set up its tunnel, and so responds at no address. When it
  // returns, the address that its administrator chose must be tried first.
  const attempt = peer.encryption === 'idle' ? 0 : previousSearch.attempt + 1;
  return { search: { ...search, attempt, attemptAt: now }, endpoint: formatCandidate(attempt) };
}

/**
 * If the managers report that the peer's address has changed, returns the index of the candidate to switch to, and
 * otherwise undefined. Waiting for a packet from the new address is not enough: if this node is behind NAT, its router
 * would drop that packet.
 */
function findMovedCandidate(
  previous: readonly string[],
  current: readonly string[],
  endpoint: string,
): number | undefined {
  if (previous[0] !== current[0]) return 0;
  const host = parseEndpointHost(endpoint);
  const added = current.findIndex((address) => !previous.includes(address));
  return added >= 0 && previous.includes(host) && !current.includes(host) ? added : undefined;
}

const parseEndpointHost = (endpoint: string): string => endpoint.replace(/^\[|\]?:\d+$/g, '');

/** Returns the candidate at which the peer responds, unless that is the peer's main address (the first candidate). */
export const findDetourAddress = (
  { candidates, isConnected }: EndpointSearch,
  { endpoint }: WireguardPeer,
): string | undefined =>
  isConnected ? candidates.slice(1).find((address) => address === parseEndpointHost(endpoint)) : undefined;

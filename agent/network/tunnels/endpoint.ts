/**
 * Finds the WireGuard endpoint (address and port) at which a peer responds. WireGuard itself follows a peer to wherever
 * its last authentic packet came from, so an endpoint that works is left alone. While the peer is silent, its candidate
 * addresses are tried in turn. Pure.
 */
import type { Millis } from '../../../lib/clock.js';
import { canonicalAddress } from '../../../lib/ip.js';
import type { NetworkPeer } from '../../../proto/gen/swarm/v1/NetworkPeer.js';
import { formatAddr } from '../../../proto/rpc/address.js';
import type { WireguardPeer } from '../wireguard.js';

/** WireGuard repeats a handshake after a little more than 5 s, so each candidate gets one handshake. */
export const ATTEMPT_MS: Millis = 6_000;
/** WireGuard replies to data within 10 s. */
const ANSWERED_WITHIN: Millis = 15_000;
/** Keepalives get no reply. This is more than the size of all keepalives between two handshakes. */
const KEEPALIVE_BYTES = 400;

export interface Search {
  /** The peer's addresses, beginning with the one that it announces. */
  candidates: readonly string[];
  /** How many candidates were tried before the current one, and when the current attempt began. */
  attempt: number;
  attemptAt: Millis;
  /** WireGuard's byte counters when data last arrived from the peer. */
  heard: Pick<WireguardPeer, 'received' | 'sent'>;
  /** Since when data was sent to the peer without a reply. */
  askedAt: Millis | undefined;
  isConnected: boolean;
}

export interface SearchFacts {
  peer: Pick<NetworkPeer, 'addr' | 'other_addrs' | 'encryption'>;
  port: number;
  /** The peer's state on the WireGuard device. Undefined if the device does not have the peer. */
  found: WireguardPeer | undefined;
  now: Millis;
}

/** Returns the next state, and the endpoint that the peer must have. */
export function nextEndpoint(last: Search | undefined, facts: SearchFacts): { search: Search; endpoint: string } {
  const { peer, port, found, now } = facts;
  const candidates = [peer.addr, ...peer.other_addrs].map(canonicalAddress);
  const candidate = (attempt: number): string =>
    formatAddr({ host: candidates[attempt % candidates.length] ?? peer.addr, port });
  const heard = { received: found?.received ?? 0, sent: found?.sent ?? 0 };
  const first: Search = { candidates, attempt: 0, attemptAt: now, heard, askedAt: undefined, isConnected: false };
  const moved = last && found && movedTo(last.candidates, candidates, found.endpoint);
  if (!found || moved !== undefined)
    return { search: { ...first, attempt: moved ?? 0 }, endpoint: candidate(moved ?? 0) };
  const { endpoint, hasHandshake } = found;
  if (last?.heard.received !== heard.received) return { search: { ...first, isConnected: hasHandshake }, endpoint };
  const askedAt = last.askedAt ?? (heard.sent - last.heard.sent > KEEPALIVE_BYTES ? now : undefined);
  const isConnected = hasHandshake && now - (askedAt ?? now) < ANSWERED_WITHIN;
  const search = { ...last, candidates, askedAt, isConnected };
  if (isConnected || now - last.attemptAt < ATTEMPT_MS) return { search, endpoint };
  // An idle peer, which uses no encryption, responds at no address. When it returns, the address that its administrator
  // chose must be tried first.
  const attempt = peer.encryption === 'idle' ? 0 : last.attempt + 1;
  return { search: { ...search, attempt, attemptAt: now }, endpoint: candidate(attempt) };
}

/**
 * Returns the index of the candidate that replaces the endpoint, if the managers report that the peer has moved. Behind
 * NAT, this node cannot wait for a packet from the new address, because its router would drop that.
 */
function movedTo(before: readonly string[], now: readonly string[], endpoint: string): number | undefined {
  if (before[0] !== now[0]) return 0;
  const host = hostOfEndpoint(endpoint);
  const added = now.findIndex((address) => !before.includes(address));
  return added >= 0 && before.includes(host) && !now.includes(host) ? added : undefined;
}

const hostOfEndpoint = (endpoint: string): string => endpoint.replace(/^\[|\]?:\d+$/g, '');

/** Returns the candidate at which the peer responds, unless that is the address which the peer announces. */
export const detourOf = ({ candidates, isConnected }: Search, { endpoint }: WireguardPeer): string | undefined =>
  isConnected ? candidates.slice(1).find((address) => address === hostOfEndpoint(endpoint)) : undefined;

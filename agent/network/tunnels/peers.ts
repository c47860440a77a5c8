/** Plans the peers of this node's WireGuard device: their endpoints, allowed addresses and keepalives. Pure. */
import type { Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { tunnelAddressOf } from '../../../model/network/encryption.js';
import type { NetworkPeer } from '../../../proto/gen/swarm/v1/NetworkPeer.js';
import type { TunnelState } from '../wireguard.js';
import { nextEndpoint, type Search } from './endpoint.js';

/** NAT gateways and stateful firewalls let packets in only for a while after one has left, often for 30 s. */
const KEEPALIVE_SECONDS = '25';

export interface PeersFacts {
  device: TunnelState;
  /** The state of the search for each peer's endpoint, by the peer's public key. */
  searches: ReadonlyMap<string, Search>;
  isBehindNat: boolean;
  now: Millis;
}

export interface PeersPlan {
  /** Arguments of `wg set`, for each peer that must change. */
  changes: string[][];
  searches: Map<string, Search>;
}

export function planPeers(peers: Iterable<NetworkPeer>, { device, searches, isBehindNat, now }: PeersFacts): PeersPlan {
  const wanted = byKey(peers, device.publicKey);
  const keepsAllAlive = isBehindNat || wanted.size <= limits.tunnel_keepalive_peers_max;
  const plan: PeersPlan = { changes: [], searches: new Map() };
  for (const [key, peer] of wanted) {
    const found = device.peers.get(key);
    const { search, endpoint } = nextEndpoint(searches.get(key), { peer, port: device.port, found, now });
    plan.searches.set(key, search);
    const allowed = `${tunnelAddressOf(key)}/128`;
    // A keepalive also triggers the handshake. Two nodes on plain VXLAN have no other traffic that would.
    const keepalive = keepsAllAlive || (peer.encryption === 'ready' && !search.isConnected) ? KEEPALIVE_SECONDS : 'off';
    const words = [
      ...(found?.endpoint === endpoint ? [] : ['endpoint', endpoint]),
      ...(found?.allowed === allowed ? [] : ['allowed-ips', allowed]),
      ...(found?.keepalive === keepalive ? [] : ['persistent-keepalive', keepalive]),
    ];
    if (words.length > 0) plan.changes.push(['peer', key, ...words]);
  }
  for (const key of device.peers.keys()) if (!wanted.has(key)) plan.changes.push(['peer', key, 'remove']);
  return plan;
}

/** A host that has joined again may share its key with its earlier node, which is down and so not ready. */
function byKey(peers: Iterable<NetworkPeer>, ownKey: string): Map<string, NetworkPeer> {
  const found = new Map<string, NetworkPeer>();
  for (const peer of peers) {
    const { wireguard_key: key } = peer;
    if (key !== '' && key !== ownKey && found.get(key)?.encryption !== 'ready') found.set(key, peer);
  }
  return found;
}

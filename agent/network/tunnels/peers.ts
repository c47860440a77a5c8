/** Plans the peers of this node's WireGuard device: their endpoints, allowed addresses and keepalives. Pure. */
import type { Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { computeTunnelAddress } from '../../../model/network/encryption.js';
import type { NetworkPeer } from '../../../proto/gen/swarm/v1/NetworkPeer.js';
import type { TunnelState } from '../wireguard.js';
import { chooseEndpoint, type EndpointSearch } from './endpoint.js';

/**
 * The interval of keepalives. NAT gateways and stateful firewalls let packets in only for a while after an outgoing
 * packet, often for 30 s.
 */
const KEEPALIVE_SECONDS = '25';

export interface PeerPlanInput {
  /** The current state of the WireGuard device, as the kernel reports it. */
  device: TunnelState;
  /**
   * A peer may have several addresses, which are tried in turn until one responds. This is the state of that search, by
   * the peer's public key.
   */
  searches: ReadonlyMap<string, EndpointSearch>;
  isBehindNat: boolean;
  now: Millis;
}

export interface WireguardPeerPlan {
  /** Arguments of `wg set`, for each peer that must change. */
  changes: string[][];
  searches: Map<string, EndpointSearch>;
}

export function planPeers(
  peers: Iterable<NetworkPeer>,
  { device, searches, isBehindNat, now }: PeerPlanInput,
): WireguardPeerPlan {
  const desired = indexPeersByKey(peers, device.publicKey);
  const sendsKeepalivesToAll = isBehindNat || desired.size <= limits.tunnel_keepalive_peers_max;
  const plan: WireguardPeerPlan = { changes: [], searches: new Map() };
  for (const [key, peer] of desired) {
    const devicePeer = device.peers.get(key);
    const { search, endpoint } = chooseEndpoint(searches.get(key), { peer, port: device.port, found: devicePeer, now });
    plan.searches.set(key, search);
    const allowedIps = `${computeTunnelAddress(key)}/128`;
    // A peer that has set up its WireGuard device (`ready`) but is not connected gets keepalives too, because
    // keepalives trigger the handshake. While two nodes still use unencrypted VXLAN, no other traffic would trigger it.
    const keepalive =
      sendsKeepalivesToAll || (peer.encryption === 'ready' && !search.isConnected) ? KEEPALIVE_SECONDS : 'off';
    const args = [
      ...(devicePeer?.endpoint === endpoint ? [] : ['endpoint', endpoint]),
      ...(devicePeer?.allowed === allowedIps ? [] : ['allowed-ips', allowedIps]),
      ...(devicePeer?.keepalive === keepalive ? [] : ['persistent-keepalive', keepalive]),
    ];
    if (args.length > 0) plan.changes.push(['peer', key, ...args]);
  }
  for (const key of device.peers.keys()) if (!desired.has(key)) plan.changes.push(['peer', key, 'remove']);
  return plan;
}

/**
 * Indexes the peers by their public keys. A host that has left the cluster and joined again may be listed as two nodes
 * with the same key. The old node is down, so the one whose WireGuard device is set up (`ready`) wins.
 */
function indexPeersByKey(peers: Iterable<NetworkPeer>, ownKey: string): Map<string, NetworkPeer> {
  const peersByKey = new Map<string, NetworkPeer>();
  for (const peer of peers) {
    const { wireguard_key: key } = peer;
    if (key !== '' && key !== ownKey && peersByKey.get(key)?.encryption !== 'ready') peersByKey.set(key, peer);
  }
  return peersByKey;
}

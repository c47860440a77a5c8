/**
 * Lists the network paths from this node to the other nodes (peers), and says how to test each with a probe: a UDP
 * datagram that the peer's kernel answers with an ICMP error. Pure.
 *
 * The input is the network records that the managers send. In them, `mesh` is the ingress network plus the networks
 * that extend its address range, and an endpoint (a container in a network) is `serving` if it gets new connections.
 */
import { stripPrefixLength, canonicalizeAddress } from '../../../lib/ip.js';
import { isEncrypted, computeTunnelAddress, usesTunnel, getWireguardPort } from '../../../model/network/encryption.js';
import type { NetworkPeer } from '../../../proto/gen/swarm/v1/NetworkPeer.js';
import type { NodeNetwork } from '../../../proto/gen/swarm/v1/NodeNetwork.js';
import { NAME_SERVER_PORT } from '../../../host/network/dns-rules.js';
import { IPV6_MIN_MTU } from '../../../host/network/device-lines.js';
import { getBridgeName, getVxlanName, WIREGUARD_DEVICE } from '../../../host/network/device-names.js';
import { findUnderlay, computeTunnelPacketMax, VXLAN_BYTES, WIREGUARD_BYTES, type Underlay } from '../mtu.js';
import type { HostDevice } from '../readback.js';
import type { NetworkRecordIndex } from '../records.js';
import type { PathProbe } from './probe.js';

/** The connection to one peer node over one transport: plain VXLAN, or the WireGuard tunnel. */
export interface PeerPath {
  /** Identifies the path. It changes when earlier probe results no longer apply. */
  key: string;
  peer: NetworkPeer;
  encrypted: boolean;
  /** Whether the path is unencrypted only because the two nodes could not establish their tunnel. */
  isFallback: boolean;
  /** The UDP port between the hosts. */
  port: number;
  /** The largest packet of a container that the path must carry. */
  mtu: number;
  /**
   * The networks in which the peer has serving endpoints. If empty, no task needs the path, and the peer may be down.
   */
  networkIds: readonly string[];
  /** Whether probes go to the peer's address in the ingress network, in the tunnel, or on the host's network. */
  via: 'overlay' | 'tunnel' | 'underlay';
  /**
   * The source address of probes that are not sent to a tunnel address. The gateway's address would not work, because
   * every node has it.
   */
  from: string;
}

export const isPathNeeded = ({ networkIds }: PeerPath): boolean => networkIds.length > 0;

/** Omits networks that this node has not set up. `vtepAddress` is the source address of this node's VXLAN packets. */
export function planPaths(
  records: NetworkRecordIndex,
  devices: readonly HostDevice[],
  vtepAddress: string,
): PeerPath[] {
  const mtus = new Map(devices.map(({ name, mtu, isUp }) => [name, isUp ? mtu : 0]));
  const getNetworkMtu = ({ vni }: NodeNetwork): number =>
    Math.min(mtus.get(getBridgeName(vni)) ?? 0, mtus.get(getVxlanName(vni)) ?? 0);
  const ownIngressAddress = stripPrefixLength(records.mesh[0]?.node_address ?? '');
  const hasMesh = ownIngressAddress !== '' && records.mesh.every((network) => getNetworkMtu(network) > 0);
  const underlay = findUnderlay(devices, vtepAddress);
  const networksByPeer = groupServingNetworksByNode(records);
  return [...records.peers.values()].flatMap((peer) => {
    const servingNetworks = [...(networksByPeer.get(peer.node_id) ?? [])].filter(
      (network) => getNetworkMtu(network) > 0,
    );
    const mesh = hasMesh && peer.ingress_address !== '' ? records.mesh : [];
    const hasTunnel = records.getTransport(peer.node_id) === 'tunnel';
    const networksByIsEncrypted = Map.groupBy(
      [...servingNetworks, ...mesh],
      (network) => hasTunnel || isEncrypted(network),
    );
    return [...networksByIsEncrypted].map(([encrypted, networksOnPath]): PeerPath => {
      const neededNetworks = servingNetworks.filter((network) => networksOnPath.includes(network));
      const port = networksOnPath[0]?.data_path_port ?? 0;
      // Whether to probe through the ingress network. A tunnel has addresses of its own to probe, so a tunnel that
      // tasks use is probed through the ingress network only if their traffic uses that network too.
      const probesViaIngress = (encrypted && neededNetworks.length > 0 ? neededNetworks : networksOnPath).some(
        (network) => mesh.includes(network),
      );
      const sizes = (neededNetworks.length > 0 ? neededNetworks : networksOnPath).map((network) =>
        Math.min(getNetworkMtu(network), computeTcpPacketMax(network, underlay, peer)),
      );
      return {
        // The key does not say whether the path is encrypted, only whether it uses the two nodes' current transport. So
        // probe results survive a fallback from the tunnel to plain VXLAN, and a broken path does not look healthy for
        // a while.
        key: [peer.node_id, peer.addr, peer.wireguard_key, encrypted === hasTunnel, neededNetworks.length > 0].join(
          ' ',
        ),
        peer,
        encrypted,
        isFallback: !encrypted && records.encryption === 'on' && peer.encryption === 'ready',
        port: encrypted ? getWireguardPort(port) : port,
        mtu: Math.max(...sizes),
        networkIds: neededNetworks.map(({ id }) => id),
        via: probesViaIngress ? 'overlay' : encrypted ? 'tunnel' : 'underlay',
        from: probesViaIngress ? ownIngressAddress : vtepAddress,
      };
    });
  });
}

/**
 * Returns the largest TCP packet that a container sends to the peer. TCP adapts to the smaller MTU of the two hosts. If
 * the peer reports no MTU, assume the smallest that we support.
 */
function computeTcpPacketMax(network: NodeNetwork, ownUnderlay: Underlay, peer: NetworkPeer): number {
  const mtu = Math.min(ownUnderlay.mtu, Math.max(peer.mtu, IPV6_MIN_MTU));
  if (usesTunnel(network)) return computeTunnelPacketMax(mtu) - VXLAN_BYTES.ipv6;
  return mtu - VXLAN_BYTES[ownUnderlay.isIpv6 ? 'ipv6' : 'ipv4'];
}

/**
 * Returns the MTU that TCP connections to this node assume for its host. Without a tunnel, nothing clamps their MSS,
 * and containers keep their MTU when that of the host shrinks.
 */
export function computeAssumedMtu(
  { networks }: NetworkRecordIndex,
  devices: readonly HostDevice[],
  vtepAddress: string,
): number {
  const { mtu, isIpv6 } = findUnderlay(devices, vtepAddress);
  const plain = new Set(
    [...networks.values()].flatMap((network) => (usesTunnel(network) ? [] : getVxlanName(network.vni))),
  );
  const overhead = VXLAN_BYTES[isIpv6 ? 'ipv6' : 'ipv4'];
  return Math.max(mtu, ...devices.flatMap((device) => (plain.has(device.name) ? device.mtu + overhead : [])));
}

/** Returns the networks in which each node has serving endpoints. The endpoints of a node that is down do not serve. */
function groupServingNetworksByNode({ endpoints, networks }: NetworkRecordIndex): Map<string, Set<NodeNetwork>> {
  const served = new Map<string, Set<NodeNetwork>>();
  for (const { serving, node_id, network_id } of endpoints.values()) {
    const network = networks.get(network_id);
    if (serving && network) served.getOrInsertComputed(node_id, () => new Set()).add(network);
  }
  return served;
}

/** RFC 863. Our nftables rules on the peer reject this port in the tunnel. */
const DISCARD_PORT = 9;

/** Returns the probe that is as large between the hosts as a container's packet of `size` bytes. */
export function buildProbe(path: PeerPath, size: number): PathProbe {
  const { via, from, peer, port } = path;
  switch (via) {
    // Probe the DNS port. Every node opens it in its host's firewall, but listens on it only at the gateway addresses,
    // so the kernel answers with an ICMP error.
    case 'overlay':
      return { from, to: peer.ingress_address, port: NAME_SERVER_PORT, size };
    case 'tunnel':
      return {
        to: `${computeTunnelAddress(peer.wireguard_key)}%${WIREGUARD_DEVICE}`,
        port: DISCARD_PORT,
        size: size + VXLAN_BYTES.ipv6,
      };
    // The last resort, because the reply does not return by VXLAN. Our nftables rules on the peer reject a datagram to
    // the VXLAN port that begins with 0.
    case 'underlay':
      return { from, to: canonicalizeAddress(peer.addr), port, size: size + computeOverheadBytes(path) };
  }
}

/** Returns the bytes that encapsulation adds to a container's packet between the hosts. */
export function computeOverheadBytes({ peer, encrypted }: PeerPath): number {
  const family = peer.addr.includes(':') ? 'ipv6' : 'ipv4';
  return encrypted ? VXLAN_BYTES.ipv6 + WIREGUARD_BYTES[family] : VXLAN_BYTES[family];
}

/**
 * Computes the MTUs of overlay networks, of their VXLAN devices and of the WireGuard tunnel. Pure.
 *
 * The MTU of a network does not depend on the swarm's encryption setting: a running container cannot change its MTU,
 * and a bridge silently drops what is too large for a newer container. Instead, TCP's maximum segment size (MSS) is
 * clamped to what fits the tunnel. Other large packets enter the tunnel whole, and the encrypted packet is fragmented.
 */
import { NETWORK_LABEL } from '../../engine/labels.js';
import { IPV6_MIN_MTU } from '../../host/network/device-lines.js';
import { stripPrefixLength } from '../../lib/ip.js';
import { isEncrypted, usesTunnel } from '../../model/network/encryption.js';
import { NETWORK_OPTIONS } from '../../model/network/options.js';
import type { NodeNetwork } from '../../proto/gen/swarm/v1/NodeNetwork.js';
import type { EngineNetworkDetails } from '../engine/engine.js';
import { getBridgeName } from '../../host/network/device-names.js';
import { entryKey, type KernelEntries } from './kernel-entries.js';
import type { HostDevice } from './readback.js';
import { formatClampChainName } from '../../host/network/table.js';

/**
 * The bytes that VXLAN and WireGuard each add to a packet, over IPv4 and over IPv6. Within the tunnel, VXLAN uses IPv6.
 */
export const VXLAN_BYTES = { ipv4: 50, ipv6: 70 };
export const WIREGUARD_BYTES = { ipv4: 60, ipv6: 80 };
/** WireGuard pads packets to a multiple of this. */
const PADDING = 16;
export const MTU_DEFAULT = 1500;

/** The host's network device that carries the overlay traffic to other nodes. */
export interface Underlay {
  mtu: number;
  isIpv6: boolean;
}

export function findUnderlay(devices: readonly HostDevice[], hostAddress: string): Underlay {
  const device = devices.find(({ addresses }) => addresses.map(stripPrefixLength).includes(hostAddress));
  return { mtu: device?.mtu ?? MTU_DEFAULT, isIpv6: hostAddress.includes(':') };
}

const subtractOverhead = ({ mtu, isIpv6 }: Underlay, overhead: typeof VXLAN_BYTES): number =>
  mtu - overhead[isIpv6 ? 'ipv6' : 'ipv4'];
const computeMinTunnelMtu = (underlay: Underlay): number =>
  Math.max(IPV6_MIN_MTU, subtractOverhead(underlay, WIREGUARD_BYTES));

/**
 * Returns the largest packet in the tunnel that needs no fragmentation. It always subtracts WireGuard's overhead for
 * IPv6, so over IPv4 there is room left for a home router's PPPoE header.
 */
export const computeTunnelPacketMax = (underlayMtu: number): number =>
  Math.floor((underlayMtu - WIREGUARD_BYTES.ipv6) / PADDING) * PADDING;

/** Returns the MTU of the network's containers, if the network is created now. */
export function computeNetworkMtu(network: NodeNetwork, underlay: Underlay): number {
  const largestUnfragmented = isEncrypted(network)
    ? computeMinTunnelMtu(underlay) - VXLAN_BYTES.ipv6
    : subtractOverhead(underlay, VXLAN_BYTES);
  const hasIpv6 = network.ipam.some(({ subnet }) => subnet.includes(':'));
  const defaultMtu = hasIpv6 ? Math.max(largestUnfragmented, IPV6_MIN_MTU) : largestUnfragmented;
  const requested = Number(network.options[NETWORK_OPTIONS.mtu]);
  if (!(requested > 0)) return defaultMtu;
  return isEncrypted(network) ? Math.min(requested, defaultMtu) : requested;
}

/**
 * Returns the MTU of the network's VXLAN devices. It is never below the MTU with which the network was created in the
 * engine (`existing`). Containers keep that MTU even if the host's MTU has become smaller since, and the bridge must
 * not drop their large packets.
 */
export function computeVxlanMtu(
  network: NodeNetwork,
  underlay: Underlay,
  existing: readonly EngineNetworkDetails[],
): number {
  const engineNetwork = existing.find(({ labels }) => labels[NETWORK_LABEL] === network.id);
  return Math.max(computeNetworkMtu(network, underlay), Number(engineNetwork?.options[NETWORK_OPTIONS.mtu] ?? 0));
}

/** Returns the MTU of the WireGuard device. It fits the largest packet of every network. */
export function computeTunnelMtu(
  desired: readonly NodeNetwork[],
  underlay: Underlay,
  existing: readonly EngineNetworkDetails[],
): number {
  const neededMtus = desired
    .filter(usesTunnel)
    .map((network) => computeVxlanMtu(network, underlay, existing) + VXLAN_BYTES.ipv6);
  return Math.max(computeMinTunnelMtu(underlay), ...neededMtus);
}

/**
 * Returns the nftables objects that clamp the MSS: a chain, and for each network that uses the tunnel an element of the
 * verdict map `clamps`, which sends the packets of the network's bridge to that chain. The result maps each object's
 * key to its value, which is "" for a chain.
 */
export function computeMssClampEntries(networks: Iterable<NodeNetwork>, underlay: Underlay): KernelEntries {
  const chain = formatClampChainName(computeTunnelPacketMax(underlay.mtu) - VXLAN_BYTES.ipv6);
  const entries: KernelEntries = new Map();
  for (const { vni } of [...networks].filter(usesTunnel))
    entries.set(entryKey.chain(chain), '').set(entryKey.element('clamps', getBridgeName(vni)), `goto ${chain}`);
  return entries;
}

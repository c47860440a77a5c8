/**
 * Computes the MTUs of overlay networks, of their VXLAN devices and of the WireGuard tunnel. Pure.
 *
 * The MTU of a network does not depend on the swarm's encryption setting: a running container cannot change its MTU,
 * and a bridge silently drops what is too large for a newer container. Instead, TCP's maximum segment size (MSS) is
 * clamped to what fits the tunnel. Other large packets enter the tunnel whole, and the encrypted packet is fragmented.
 */
import { NETWORK_LABEL } from '../../engine/labels.js';
import { MTU_LEAST_OF_IPV6 } from '../../host/network/device-lines.js';
import { addressPart } from '../../lib/ip.js';
import { isEncrypted, usesTunnel } from '../../model/network/encryption.js';
import { NETWORK_OPTIONS } from '../../model/network/options.js';
import type { NodeNetwork } from '../../proto/gen/swarm/v1/NodeNetwork.js';
import type { EngineNetwork } from '../engine/engine.js';
import { bridgeOf } from '../../host/network/names-of-devices.js';
import { entry, type Part } from './program.js';
import type { Device } from './readback.js';
import { clampChain } from '../../host/network/table.js';

/**
 * The bytes that VXLAN and WireGuard each add to a packet, over IPv4 and over IPv6. Within the tunnel, VXLAN uses IPv6.
 */
export const VXLAN_BYTES = { ipv4: 50, ipv6: 70 };
export const WIREGUARD_BYTES = { ipv4: 60, ipv6: 80 };
/** WireGuard pads packets to a multiple of this. */
const PADDING = 16;
export const MTU_DEFAULT = 1500;

/** The device by which the host's packets leave. */
export interface Underlay {
  mtu: number;
  isIpv6: boolean;
}

export function underlayOf(devices: readonly Device[], local: string): Underlay {
  const device = devices.find(({ addresses }) => addresses.map(addressPart).includes(local));
  return { mtu: device?.mtu ?? MTU_DEFAULT, isIpv6: local.includes(':') };
}

const within = ({ mtu, isIpv6 }: Underlay, added: typeof VXLAN_BYTES): number => mtu - added[isIpv6 ? 'ipv6' : 'ipv4'];
const leastOfTunnel = (underlay: Underlay): number => Math.max(MTU_LEAST_OF_IPV6, within(underlay, WIREGUARD_BYTES));

/**
 * Returns the largest packet in the tunnel that needs no fragmentation. Over IPv4, this leaves room for a home router's
 * PPPoE.
 */
export const unfragmentedInTunnel = (underlayMtu: number): number =>
  Math.floor((underlayMtu - WIREGUARD_BYTES.ipv6) / PADDING) * PADDING;

/** Returns the MTU of the network's containers, if the network is created now. */
export function mtuOf(network: NodeNetwork, underlay: Underlay): number {
  const fitting = isEncrypted(network) ? leastOfTunnel(underlay) - VXLAN_BYTES.ipv6 : within(underlay, VXLAN_BYTES);
  const hasIpv6 = network.ipam.some(({ subnet }) => subnet.includes(':'));
  const usual = hasIpv6 ? Math.max(fitting, MTU_LEAST_OF_IPV6) : fitting;
  const asked = Number(network.options[NETWORK_OPTIONS.mtu]);
  if (!(asked > 0)) return usual;
  return isEncrypted(network) ? Math.min(asked, usual) : asked;
}

/**
 * Returns the MTU of the network's VXLAN devices. Containers keep the MTU that their network was created with. If the
 * host's MTU has become smaller since, the bridge must not drop their large packets.
 */
export function carriedMtu(network: NodeNetwork, underlay: Underlay, existing: readonly EngineNetwork[]): number {
  const found = existing.find(({ labels }) => labels[NETWORK_LABEL] === network.id);
  return Math.max(mtuOf(network, underlay), Number(found?.options[NETWORK_OPTIONS.mtu] ?? 0));
}

/** Returns the MTU of the WireGuard device. It fits the largest packet of every network. */
export function tunnelMtu(
  wanted: readonly NodeNetwork[],
  underlay: Underlay,
  existing: readonly EngineNetwork[],
): number {
  const needed = wanted.filter(usesTunnel).map((network) => carriedMtu(network, underlay, existing) + VXLAN_BYTES.ipv6);
  return Math.max(leastOfTunnel(underlay), ...needed);
}

/** Returns the nftables entries that clamp the MSS in the networks that use the tunnel. */
export function clampPart(networks: Iterable<NodeNetwork>, underlay: Underlay): Part {
  const chain = clampChain(unfragmentedInTunnel(underlay.mtu) - VXLAN_BYTES.ipv6);
  const part: Part = new Map();
  for (const { vni } of [...networks].filter(usesTunnel))
    part.set(entry.chain(chain), '').set(entry.element('clamps', bridgeOf(vni)), `goto ${chain}`);
  return part;
}

/**
 * The lines for `ip -batch` and `tc -batch` that create the devices of an overlay network, which is identified by its
 * VXLAN id (`vni`). `safeLine` throws if a value is unsafe in a command. Pure.
 */
import { safeLine } from './safe-line.js';
import { getBridgeName, getErrorInletName, getErrorPortName, getVxlanName } from './device-names.js';

/** RFC 8200, section 5. */
export const IPV6_MIN_MTU = 1280;

/** Makes the packets that cross the bridge pass the firewall's IP rules, if the kernel has br_netfilter. */
export const buildBridgeFilterLine = (vni: number): string =>
  safeLine`link set dev ${getBridgeName(vni)} type bridge nf_call_iptables 1 nf_call_ip6tables 1`;

interface VxlanDevice {
  vni: number;
  port: number;
  name: string;
  /** The source address of its packets. */
  local: string;
  /** The only network interface through which its packets may leave. "" allows every interface. */
  link: string;
  mtu: number;
}

export function buildVxlanLines({ vni, port, name, local, link, mtu }: VxlanDevice, { exists = false } = {}): string[] {
  const bridge = getBridgeName(vni);
  const viaDevice = link === '' ? '' : safeLine` dev ${link}`;
  const addLine = `${safeLine`link add ${name} type vxlan id ${vni} dstport ${port} local ${local}`}${viaDevice} nolearning proxy`;
  return [
    ...(exists ? [] : [addLine]),
    // Below IPV6_MIN_MTU, the device has no IPv6, and the kernel would reject the setting `addrgenmode`.
    mtu < IPV6_MIN_MTU
      ? safeLine`link set dev ${name} mtu ${mtu} master ${bridge}`
      : safeLine`link set dev ${name} mtu ${mtu} addrgenmode none master ${bridge}`,
    safeLine`link set dev ${name} type bridge_slave learning off`,
    safeLine`link set dev ${name} up`,
  ];
}

/**
 * The largest MTU that a veth pair accepts. A bridge takes the MTU of its smallest port, so this port never limits the
 * bridge.
 */
const PORT_MTU = 65_535;

/**
 * Creates the veth pair that passes the VXLAN device's ICMP "packet too big" errors back into the bridge, so that they
 * reach the sender of the packet even through NAT. One end of the pair is a port of the bridge. The errors are sent
 * into the other end, the "inlet". agent/network/mtu-errors.ts has the details.
 */
export function buildErrorPairLines(vni: number, { exists = false } = {}): string[] {
  const [port, inlet, bridge] = [getErrorPortName(vni), getErrorInletName(vni), getBridgeName(vni)];
  return [
    ...(exists ? [] : [safeLine`link add ${port} mtu ${PORT_MTU} type veth peer name ${inlet} mtu ${PORT_MTU}`]),
    ...[port, inlet].map((name) => safeLine`link set dev ${name} addrgenmode none`),
    safeLine`link set dev ${port} master ${bridge}`,
    safeLine`link set dev ${port} type bridge_slave learning off flood off`,
    // The overlay network's broadcasts come out of the inlet, on the host's side. The host must not answer them, so ARP
    // is off there. Our nftables rules also drop packets that arrive at the inlet.
    safeLine`link set dev ${inlet} arp off up`,
    safeLine`link set dev ${port} up`,
  ];
}

/** The tc matches for ICMP errors that say that a packet was too big. */
export const TOO_BIG_MATCHES = [
  // IPv4: a header without options, not a later fragment, protocol ICMP, type 3 with code 4 (fragmentation needed).
  'protocol ip prio 1 u32 match u8 0x45 0xff at 0 match u16 0 0x1fff at 6 match u8 1 0xff at 9 match u16 0x0304 0xffff at 20',
  // IPv6: protocol ICMPv6, type 2 (packet too big).
  'protocol ipv6 prio 2 u32 match u8 58 0xff at 6 match u8 2 0xff at 40',
];

/** Returns the tc filters that redirect the "too big" errors from the VXLAN device into the inlet of the veth pair. */
export function buildErrorFilterLines(vni: number): string[] {
  const [device, inlet] = [getVxlanName(vni), getErrorInletName(vni)];
  return [
    `qdisc replace dev ${device} ingress`,
    `filter delete dev ${device} ingress`,
    ...TOO_BIG_MATCHES.map(
      (match) => `filter add dev ${device} ingress ${match} action mirred egress redirect dev ${inlet}`,
    ),
  ];
}

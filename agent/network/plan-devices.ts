/**
 * Plans which of the engine's networks and which devices of the kernel must be created, repaired and removed. Pure.
 *
 * Each overlay network is one of the engine's bridge networks, with the same gateway on every node, and a VXLAN device
 * that is one more port of its bridge. Neither the device nor its port learns addresses from packets. While the swarm
 * encrypts all networks, a second VXLAN device leads into the WireGuard tunnel.
 */
import { hasBothTransports, isEncrypted, usesTunnel } from '../../model/network/encryption.js';
import { NETWORK_OPTIONS } from '../../model/network/options.js';
import { bridgeMacOf } from '../../model/network/facts.js';
import { routeInWords, rulesOut } from '../../model/network/host-subnets.js';
import { isOfHost } from '../../model/network/reach.js';
import type { HostSubnet } from '../../proto/gen/swarm/v1/HostSubnet.js';
import type { NodeNetwork } from '../../proto/gen/swarm/v1/NodeNetwork.js';
import type { IpamConfig } from '../../proto/types.js';
import { NODE_LABEL, NETWORK_LABEL } from '../../engine/labels.js';
import type { EngineNetwork, EngineNetworkConfig } from '../engine/engine.js';
import {
  addressPart,
  canonicalAddress,
  canonicalSubnet,
  formatBlock,
  isWithin,
  subnetOf,
  type Block,
} from '../../lib/ip.js';
import { buildBridgeFilterLine, buildVxlanLines, MTU_LEAST_OF_IPV6 } from '../../host/network/device-lines.js';
import { line, refusal } from '../../host/network/line.js';
import {
  bridgeOf,
  BRIDGE_OPTION,
  engineNameOf,
  tunneledOf,
  vniOf,
  vxlanOf,
  WIREGUARD,
} from '../../host/network/names-of-devices.js';
import { answerOf, type Device } from './readback.js';
import { carriedMtu, MTU_DEFAULT, mtuOf, underlayOf, VXLAN_BYTES } from './mtu.js';

export interface Route {
  /** Such as "10.1.0.0/16". */
  subnet: string;
  device: string;
  /** The route's preferred source address and its own MTU, if it has them. */
  source?: string | undefined;
  mtu?: number | undefined;
}

export interface Seen {
  networks: readonly EngineNetwork[];
  devices: readonly Device[];
  routes: readonly Route[];
  /** The values of those sysctls in `listSysctlNames` that exist. */
  sysctls: ReadonlyMap<string, string>;
}

/** The steps for one network, in this order. */
export interface Making {
  /**
   * The networks in `remove` whose containers must be disconnected first, because nothing reaches them any more. Their
   * tasks fail, and are replaced.
   */
  evict: string[];
  /** Ids of the engine's networks that represent this overlay network, but have wrong settings. */
  remove: string[];
  /** Lines for `ip -batch` that delete devices which are in the way. */
  clear: string[];
  /** The engine's network to create, if any. */
  network: EngineNetworkConfig | undefined;
  /** Lines for `ip -batch` that configure the bridge and the VXLAN devices. */
  ip: string[];
  sysctls: string[];
}

export interface DevicePlan {
  /** Settings of the whole host, as arguments of `sysctl -w`. */
  sysctls: string[];
  /** Ids of the engine's networks that are no longer needed. */
  removeNetworks: string[];
  /** Devices that belong to no network. */
  deleteLinks: string[];
  /** The networks to create or repair, by network id. */
  make: Map<string, Making>;
  /** Why a network cannot exist on this node, by network id. */
  problems: Map<string, string>;
}

/** The engine turns this on when it starts. If somebody turns it off, no packet leaves its network. */
const FORWARDS = 'net.ipv4.ip_forward';

/** The kernel settings that the devices of a network need. */
function settingsOf({ vni, ingress, ipam }: NodeNetwork, vxlans: readonly string[], mtu = MTU_DEFAULT): Setting[] {
  const hasIpv6 = mtu >= MTU_LEAST_OF_IPV6 && ipam.some(({ subnet }) => isIpv6(subnet));
  return [
    // The node's own connections to 127.0.0.1 leave by this bridge.
    ...(ingress ? [[`net.ipv4.conf.${bridgeOf(vni)}.route_localnet`, '1'] satisfies Setting] : []),
    // Needed if an administrator has turned IPv6 off for new devices. The engine turns it on for its bridge only.
    ...(hasIpv6 ? vxlans.map((name): Setting => [`net.ipv6.conf.${name}.disable_ipv6`, '0']) : []),
  ];
}
type Setting = [name: string, value: string];

/** Returns the names of the settings that must be read. */
export const wantedSysctls = (wanted: readonly NodeNetwork[]): string[] => [
  FORWARDS,
  ...wanted.flatMap((network) =>
    settingsOf(network, [vxlanOf(network.vni), tunneledOf(network.vni)]).map(([name]) => name),
  ),
];

const NO_ADDRESS = 'this node has no address for overlay networks that other nodes can reach';

export interface Here {
  nodeId: string;
  /** This node's VTEP address: the source of its VXLAN packets. */
  local: string;
  /** The engine's firewall backend, such as "iptables" or "nftables". */
  firewall: string;
  /** This node's address within the tunnel of encrypted networks, or why it has none. */
  tunnel: { address: string } | { problem: string };
}

export function planDevices(wanted: readonly NodeNetwork[], seen: Seen, here: Here): DevicePlan {
  const plan: DevicePlan = { sysctls: [], removeNetworks: [], deleteLinks: [], make: new Map(), problems: new Map() };
  for (const network of wanted) {
    const make = (): void => makeOne(plan, network, seen, here);
    const problem = problemOf(network, seen, here) ?? (isOfHost(here.local) ? refusal(make) : NO_ADDRESS);
    if (problem !== undefined) plan.problems.set(network.id, problem);
  }
  if (wanted.length > 0)
    plan.sysctls = [FORWARDS].filter((name) => seen.sysctls.get(name) === '0').map((name) => `${name}=1`);
  const ids = new Set(wanted.map(({ id }) => id));
  const strays = seen.networks.filter(({ labels }) => NETWORK_LABEL in labels && !ids.has(labels[NETWORK_LABEL] ?? ''));
  plan.removeNetworks = strays.map(({ id }) => id);
  // The engine itself removes the bridges that it knows.
  const vnis = new Set(wanted.map(({ vni }) => vni));
  const ofEngine = new Set(seen.networks.map(({ options }) => options[BRIDGE_OPTION]));
  const surplus = new Set(wanted.filter((network) => !hasBothTransports(network)).map(({ vni }) => tunneledOf(vni)));
  plan.deleteLinks = seen.devices.flatMap(({ name }) => {
    const vni = vniOf(name);
    return vni === undefined || (vnis.has(vni) && !surplus.has(name)) || ofEngine.has(name) ? [] : [name];
  });
  // The WireGuard device is deleted last, because that also deletes the VXLAN devices that send through it.
  const hasTunnel = seen.devices.some(({ name }) => name === WIREGUARD);
  if (hasTunnel && !wanted.some(usesTunnel)) plan.deleteLinks.push(WIREGUARD);
  return plan;
}

function problemOf(network: NodeNetwork, seen: Seen, { tunnel }: Here): string | undefined {
  const { networks } = seen;
  if ((isEncrypted(network) || network.encryption === 'required') && 'problem' in tunnel)
    return `it must be encrypted, and this node cannot encrypt: ${tunnel.problem}`;
  const name = engineNameOf(network);
  const namesake = networks.find((each) => each.name === name && each.labels[NETWORK_LABEL] !== network.id);
  if (namesake && namesake.labels[NETWORK_LABEL] === undefined) {
    return `the engine already has a network of that name, with driver ${namesake.driver}${originOf(namesake)}`;
  }
  // An existing network is not checked for overlaps: rejecting it would block its next task, and would not give the
  // subnet back to the host.
  return networks.some(({ labels }) => labels[NETWORK_LABEL] === network.id) ? undefined : overlapOf(network, seen);
}

function overlapOf({ ipam }: NodeNetwork, { routes, devices }: Seen): string | undefined {
  const lans = devices.flatMap(({ name: device, addresses, isUp }) =>
    addresses
      .flatMap((address) => (isUp && device !== 'lo' && subnetOf(address)) || [])
      .map((block): HostSubnet => ({ subnet: formatBlock(block), device, kind: 'connected' })),
  );
  const used = [...lans, ...routes.map((route): HostSubnet => ({ ...route, kind: 'routed' }))];
  for (const { subnet } of ipam) {
    const own = subnetOf(subnet);
    const clash = own && used.find((each) => vniOf(each.device) === undefined && rulesOut(each, own));
    if (clash)
      return `its subnet ${subnet} overlaps with ${routeInWords(clash)}: create it again with another --subnet`;
  }
  return undefined;
}

const COMPOSE_LABEL = 'com.docker.compose.project';

/** Returns who made a foreign network and what to do about it; "" if unknown. */
function originOf({ driver, labels }: EngineNetwork): string {
  if (driver === 'overlay') return '. A Docker Swarm left it: "swarm check" says how to remove it';
  const project = labels[COMPOSE_LABEL];
  if (project === undefined) return '';
  return `. It belongs to the Compose project ${project}: end that with "docker compose down", or give this network another name`;
}

function makeOne(
  plan: DevicePlan,
  network: NodeNetwork,
  { networks, devices, sysctls: values }: Seen,
  here: Here,
): void {
  const { id, vni } = network;
  const bridge = bridgeOf(vni);
  const byName = new Map(devices.map((each) => [each.name, each]));
  const underlay = underlayOf(devices, here.local);
  const mtu = mtuOf(network, underlay);
  const config = engineNetwork(network, here, mtu);
  const standing = networks.filter((each) => each.labels[NETWORK_LABEL] === id);
  const found = standing.find((each) => fits(each, config) && byName.has(bridge));
  const ends = endsHere(network, here, byName.get(WIREGUARD), carriedMtu(network, underlay, found ? [found] : []));
  const ip = [...bridgeLines(network, found && byName.get(bridge)), ...vxlanLines(network, ends, byName, !found)];
  // Without the bridge, nothing reaches the network's containers.
  const evict = byName.has(bridge) ? [] : standing.map((each) => each.id);
  const remove = standing.flatMap((each) => (each === found ? [] : [each.id]));
  // A bridge of ours that the engine does not know would prevent the engine from creating the new bridge.
  const isUnknown = !networks.some(({ options }) => options[BRIDGE_OPTION] === bridge);
  const clear = byName.has(bridge) && isUnknown ? [line`link delete dev ${bridge}`] : [];
  const sysctls = settingsOf(
    network,
    ends.map(({ name }) => name),
    mtu,
  ).flatMap(([name, value]) => (found && values.get(name) === value ? [] : [`${name}=${value}`]));
  if (!found || remove.length + ip.length + sysctls.length > 0) {
    plan.make.set(id, { evict, remove, clear, network: found ? undefined : config, ip, sysctls });
  }
}

/**
 * A desired VXLAN device. `local` is the source address of its packets, and `link` the only device that sends them (""
 * allows every device).
 */
interface End {
  name: string;
  local: string;
  link: string;
  mtu: number;
}
function endsHere(network: NodeNetwork, here: Here, wireguard: Device | undefined, mtu: number): End[] {
  const plain = { name: vxlanOf(network.vni), local: here.local, link: '', mtu };
  // An existing tunnel keeps working without the program `wg`, and its peers have no other way to reach this node.
  const local = 'address' in here.tunnel ? here.tunnel.address : wireguard?.addresses.map(addressPart)[0];
  if (local === undefined || !usesTunnel(network)) return [plain];
  // The kernel refuses a larger MTU than the sending device supports.
  const tunneled = { local, link: WIREGUARD, mtu: Math.min(mtu, (wireguard?.mtu ?? Infinity) - VXLAN_BYTES.ipv6) };
  return isEncrypted(network) ? [{ ...plain, ...tunneled }] : [plain, { name: tunneledOf(network.vni), ...tunneled }];
}

/**
 * An engine that keeps its rules in nftables drops packets from outside, except to ports that it has published itself.
 * Other tables cannot accept what it drops. So the engine must leave the ingress network unprotected, and the chain
 * `arriving` of our table protects that network. If the engine uses iptables, our rules run before the engine's.
 */
const GATEWAY_MODE = 'com.docker.network.bridge.gateway_mode_ipv4';
const GATEWAY_MODE6 = 'com.docker.network.bridge.gateway_mode_ipv6';

const isIpv6 = (subnet: string): boolean => subnet.includes(':');

/**
 * Builds the engine's configuration of a network. Standalone containers (`docker run`) get addresses only from this
 * node's range, and none at all if the node has no range.
 */
function engineNetwork(network: NodeNetwork, { nodeId, firewall }: Here, mtu: number): EngineNetworkConfig {
  return {
    name: engineNameOf(network),
    labels: { ...network.labels, [NETWORK_LABEL]: network.id, [NODE_LABEL]: nodeId },
    options: {
      [BRIDGE_OPTION]: bridgeOf(network.vni),
      [NETWORK_OPTIONS.mtu]: String(mtu),
      ...(network.ingress && firewall.startsWith('nftables') && unprotected(network)),
    },
    internal: network.internal,
    subnets: network.ipam.map((config) => {
      const { subnet, gateway } = config;
      const range = isIpv6(subnet) ? ipv6Range(config, network.range) : network.range;
      return { subnet, gateway, range: range || `${gateway}/${isIpv6(subnet) ? '128' : '32'}` };
    }),
  };
}

/** Tasks get the first 2^32 addresses of an IPv6 subnet (manager/rules/networks/pool.ts). */
const AFTER_TASKS = 2n ** 32n;

/**
 * Returns the node's range in an IPv6 subnet, or "" if it has none. The low bits repeat the node's IPv4 range, so no
 * other node has the same range.
 */
function ipv6Range({ subnet, ip_range: limit }: IpamConfig, ipv4Range: string): string {
  const [whole, part] = [subnetOf(subnet), subnetOf(ipv4Range)];
  if (!whole || !part || limit !== '') return '';
  const range: Block = { family: 6, base: whole.base + AFTER_TASKS + part.base, prefix: 96 + part.prefix };
  return isWithin(range, whole) ? formatBlock(range) : '';
}

const unprotected = ({ ipam }: NodeNetwork): Record<string, string> => ({
  [GATEWAY_MODE]: 'nat-unprotected',
  ...(ipam.some(({ subnet }) => isIpv6(subnet)) && { [GATEWAY_MODE6]: 'nat-unprotected' }),
});

/**
 * Whether an existing network can stay. Its labels, MTU and range in IPv6 may differ: labels are only for people, and
 * the other two are not worth recreating the network.
 */
function fits(found: EngineNetwork, wanted: EngineNetworkConfig): boolean {
  const shape = ({ name, internal, subnets, options }: EngineNetworkConfig): string =>
    JSON.stringify([
      name,
      internal,
      options[BRIDGE_OPTION],
      options[GATEWAY_MODE],
      options[GATEWAY_MODE6],
      // Engines from 29 on normalize IPv6 addresses.
      subnets.map(({ subnet, gateway, range }) => [
        canonicalSubnet(subnet),
        canonicalAddress(gateway),
        isIpv6(subnet) ? '' : canonicalSubnet(range),
      ]),
    ]);
  return shape(found) === shape(wanted);
}

function bridgeLines({ vni, ipam, ingress, node_address }: NodeNetwork, bridge: Device | undefined): string[] {
  const name = bridgeOf(vni);
  const mac = ingress && node_address !== '' ? bridgeMacOf(addressPart(node_address)) : undefined;
  // The engine configures a new bridge itself, with its gateways.
  const own = bridge?.addresses.map((address) => canonicalAddress(addressPart(address)));
  const lost = own ? ipam.filter(({ gateway }) => !own.includes(canonicalAddress(gateway))) : [];
  return [
    ...(bridge?.isUp === false ? [line`link set dev ${name} up`] : []),
    ...lost.map(({ subnet, gateway }) => line`address replace ${gateway}/${subnet.replace(/^.*\//, '')} dev ${name}`),
    ...(bridge?.callsIptables ? [] : [buildBridgeFilterLine(vni)]),
    ...(mac === undefined || bridge?.mac === mac ? [] : [line`link set dev ${name} address ${mac}`]),
  ];
}

function vxlanLines(
  network: NodeNetwork,
  ends: readonly End[],
  devices: ReadonlyMap<string, Device>,
  isNewBridge: boolean,
): string[] {
  // Over IPv6, the kernel accepts two devices with one VNI only if the link-local device is created second.
  const firstWrong = ends.findIndex((end) => !isRight(network, end, devices.get(end.name)));
  const wrong = firstWrong < 0 ? [] : ends.slice(firstWrong);
  return [
    ...wrong.filter(({ name }) => devices.has(name)).map(({ name }) => line`link delete dev ${name}`),
    ...ends.flatMap((end) =>
      endLines(network, end, wrong.includes(end) ? undefined : devices.get(end.name), isNewBridge),
    ),
  ];
}

function isRight({ vni, data_path_port: port }: NodeNetwork, { local, link }: End, found: Device | undefined): boolean {
  const { vxlan } = found ?? {};
  return (
    vxlan?.vni === vni &&
    vxlan.port === port &&
    canonicalAddress(vxlan.local) === canonicalAddress(local) &&
    vxlan.link === link &&
    vxlan.proxy &&
    !vxlan.learning
  );
}

function endLines(
  { vni, data_path_port: port }: NodeNetwork,
  { name, local, link, mtu }: End,
  found: Device | undefined,
  isNewBridge: boolean,
): string[] {
  const bridge = bridgeOf(vni);
  const isPort = found?.master === bridge && found.isUp && !found.learning && found.mtu === mtu;
  if (isPort && !isNewBridge) return [];
  return buildVxlanLines({ vni, port, name, local, link, mtu }, { exists: found !== undefined });
}

/**
 * Routes with a prefix up to this length count as default routes. A VPN for all traffic adds two such as 0.0.0.0/1 and
 * 128.0.0.0/1, and no network's subnet is that large.
 */
const DEFAULT_MOST = 7;
export const isDefaultRoute = (dst: string): boolean => (subnetOf(dst)?.prefix ?? 0) <= DEFAULT_MOST;

/** A route as `ip -json` prints it. */
export interface RouteAnswer {
  dst: string;
  dev?: string;
  prefsrc?: string;
  metrics?: { mtu?: number }[];
}
export const mtuOfRoute = ({ metrics = [] }: RouteAnswer): number | undefined =>
  metrics.find((metric) => 'mtu' in metric)?.mtu;

/** Parses the output of `ip -json route show`, without default routes. */
export function readRoutes(json: string): Route[] {
  return answerOf('ip route', json, [], (answer: RouteAnswer[]) =>
    answer
      .filter(({ dst }) => !isDefaultRoute(dst))
      .map((route) => ({ subnet: route.dst, device: route.dev ?? '', source: route.prefsrc, mtu: mtuOfRoute(route) })),
  );
}

/** Parses the output of `sysctl -e NAME …`: a line "name = value" for each setting that exists. */
export function readSysctls(text: string): Map<string, string> {
  return new Map(
    text.split('\n').flatMap((line): [string, string][] => {
      const [, name, value] = /^(\S+) = (.*)$/.exec(line) ?? [];
      return name !== undefined && value !== undefined ? [[name, value]] : [];
    }),
  );
}

/**
 * Plans which of the engine's networks and which devices of the kernel must be created, repaired and removed. Pure.
 *
 * Each overlay network is one of the engine's bridge networks, with the same gateway on every node, and a VXLAN device
 * that is one more port of its bridge. Neither the device nor its port learns addresses from packets. While the swarm
 * encrypts all networks (`hasBothTransports`), a second VXLAN device leads into the WireGuard tunnel between the nodes.
 */
import { hasBothTransports, isEncrypted, usesTunnel } from '../../model/network/encryption.js';
import { NETWORK_OPTIONS } from '../../model/network/options.js';
import { computeBridgeMac } from '../../model/network/facts.js';
import { describeHostRoute, conflictsWithOverlay } from '../../model/network/host-subnets.js';
import { isValidHostAddress } from '../../model/network/reach.js';
import type { HostSubnet } from '../../proto/gen/swarm/v1/HostSubnet.js';
import type { NodeNetwork } from '../../proto/gen/swarm/v1/NodeNetwork.js';
import type { IpamConfig } from '../../proto/types.js';
import { NODE_LABEL, NETWORK_LABEL } from '../../engine/labels.js';
import type { EngineNetworkDetails, EngineNetworkConfig } from '../engine/engine.js';
import {
  stripPrefixLength,
  canonicalizeAddress,
  canonicalizeSubnet,
  formatBlock,
  isBlockWithin,
  parseSubnet,
  type IpBlock,
} from '../../lib/ip.js';
import { buildBridgeFilterLine, buildVxlanLines, IPV6_MIN_MTU } from '../../host/network/device-lines.js';
import { safeLine, catchUnsafeWord } from '../../host/network/safe-line.js';
import {
  getBridgeName,
  BRIDGE_OPTION,
  getEngineNetworkName,
  getTunnelVxlanName,
  parseDeviceVni,
  getVxlanName,
  WIREGUARD_DEVICE,
} from '../../host/network/device-names.js';
import { parseToolOutput, type HostDevice } from './readback.js';
import { computeVxlanMtu, MTU_DEFAULT, computeNetworkMtu, findUnderlay, VXLAN_BYTES } from './mtu.js';

export interface HostRoute {
  /** Such as "10.1.0.0/16". */
  subnet: string;
  device: string;
  /** The route's preferred source address and its own MTU, if it has them. */
  source?: string | undefined;
  mtu?: number | undefined;
}

export interface ObservedHostState {
  networks: readonly EngineNetworkDetails[];
  devices: readonly HostDevice[];
  routes: readonly HostRoute[];
  /** The values of those sysctls in `listSysctlNames` that exist. */
  sysctls: ReadonlyMap<string, string>;
}

/** The steps for one network, in this order. */
export interface NetworkSetupSteps {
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
  make: Map<string, NetworkSetupSteps>;
  /** Why a network cannot exist on this node, by network id. */
  problems: Map<string, string>;
}

/** The engine turns this on when it starts. If somebody turns it off, no packet leaves its network. */
const IP_FORWARD = 'net.ipv4.ip_forward';

/** The kernel settings that the devices of a network need. */
function listNetworkSysctls(
  { vni, ingress, ipam }: NodeNetwork,
  vxlans: readonly string[],
  mtu = MTU_DEFAULT,
): Sysctl[] {
  const hasIpv6 = mtu >= IPV6_MIN_MTU && ipam.some(({ subnet }) => isIpv6(subnet));
  return [
    // The node's own connections to 127.0.0.1 leave by this bridge.
    ...(ingress ? [[`net.ipv4.conf.${getBridgeName(vni)}.route_localnet`, '1'] satisfies Sysctl] : []),
    // Needed if an administrator has turned IPv6 off for new devices. The engine turns it on for its bridge only.
    ...(hasIpv6 ? vxlans.map((name): Sysctl => [`net.ipv6.conf.${name}.disable_ipv6`, '0']) : []),
  ];
}
type Sysctl = [name: string, value: string];

/** Returns the names of the settings that must be read. */
export const listSysctlNames = (desired: readonly NodeNetwork[]): string[] => [
  IP_FORWARD,
  ...desired.flatMap((network) =>
    listNetworkSysctls(network, [getVxlanName(network.vni), getTunnelVxlanName(network.vni)]).map(([name]) => name),
  ),
];

const NO_ADDRESS_PROBLEM = 'this node has no address for overlay networks that other nodes can reach';

export interface LocalNetworkInfo {
  nodeId: string;
  /** This node's VTEP address: the source of its VXLAN packets. */
  local: string;
  /** The engine's firewall backend, such as "iptables" or "nftables". */
  firewall: string;
  /** This node's address within the WireGuard tunnel, or why it has none. */
  tunnel: { address: string } | { problem: string };
}

export function planDevices(
  desired: readonly NodeNetwork[],
  observed: ObservedHostState,
  localNode: LocalNetworkInfo,
): DevicePlan {
  const plan: DevicePlan = { sysctls: [], removeNetworks: [], deleteLinks: [], make: new Map(), problems: new Map() };
  for (const network of desired) {
    const planThisNetwork = (): void => planNetwork(plan, network, observed, localNode);
    const problem =
      findNetworkProblem(network, observed, localNode) ??
      (isValidHostAddress(localNode.local) ? catchUnsafeWord(planThisNetwork) : NO_ADDRESS_PROBLEM);
    if (problem !== undefined) plan.problems.set(network.id, problem);
  }
  if (desired.length > 0)
    plan.sysctls = [IP_FORWARD].filter((name) => observed.sysctls.get(name) === '0').map((name) => `${name}=1`);
  const ids = new Set(desired.map(({ id }) => id));
  const obsoleteNetworks = observed.networks.filter(
    ({ labels }) => NETWORK_LABEL in labels && !ids.has(labels[NETWORK_LABEL] ?? ''),
  );
  plan.removeNetworks = obsoleteNetworks.map(({ id }) => id);
  // Skip the bridges that the engine knows, since it removes them itself.
  const vnis = new Set(desired.map(({ vni }) => vni));
  const engineBridges = new Set(observed.networks.map(({ options }) => options[BRIDGE_OPTION]));
  const unneededTunnelVxlans = new Set(
    desired.filter((network) => !hasBothTransports(network)).map(({ vni }) => getTunnelVxlanName(vni)),
  );
  plan.deleteLinks = observed.devices.flatMap(({ name }) => {
    const vni = parseDeviceVni(name);
    return vni === undefined || (vnis.has(vni) && !unneededTunnelVxlans.has(name)) || engineBridges.has(name)
      ? []
      : [name];
  });
  // The WireGuard device is deleted last, because that also deletes the VXLAN devices that send through it.
  const hasTunnel = observed.devices.some(({ name }) => name === WIREGUARD_DEVICE);
  if (hasTunnel && !desired.some(usesTunnel)) plan.deleteLinks.push(WIREGUARD_DEVICE);
  return plan;
}

function findNetworkProblem(
  network: NodeNetwork,
  observed: ObservedHostState,
  { tunnel }: LocalNetworkInfo,
): string | undefined {
  const { networks } = observed;
  if ((isEncrypted(network) || network.encryption === 'required') && 'problem' in tunnel)
    return `it must be encrypted, and this node cannot encrypt: ${tunnel.problem}`;
  const name = getEngineNetworkName(network);
  const sameName = networks.find(
    (candidate) => candidate.name === name && candidate.labels[NETWORK_LABEL] !== network.id,
  );
  if (sameName && sameName.labels[NETWORK_LABEL] === undefined) {
    return `the engine already has a network of that name, with driver ${sameName.driver}${describeForeignNetwork(sameName)}`;
  }
  // An existing network is not checked for overlaps: rejecting it would only block its next task, and the overlap would
  // remain.
  return networks.some(({ labels }) => labels[NETWORK_LABEL] === network.id)
    ? undefined
    : findSubnetOverlap(network, observed);
}

function findSubnetOverlap({ ipam }: NodeNetwork, { routes, devices }: ObservedHostState): string | undefined {
  const connectedSubnets = devices.flatMap(({ name: device, addresses, isUp }) =>
    addresses
      .flatMap((address) => (isUp && device !== 'lo' && parseSubnet(address)) || [])
      .map((block): HostSubnet => ({ subnet: formatBlock(block), device, kind: 'connected' })),
  );
  const used = [...connectedSubnets, ...routes.map((route): HostSubnet => ({ ...route, kind: 'routed' }))];
  for (const { subnet } of ipam) {
    const block = parseSubnet(subnet);
    const clash =
      block &&
      used.find(
        (candidate) => parseDeviceVni(candidate.device) === undefined && conflictsWithOverlay(candidate, block),
      );
    if (clash)
      return `its subnet ${subnet} overlaps with ${describeHostRoute(clash)}: create it again with another --subnet`;
  }
  return undefined;
}

const COMPOSE_LABEL = 'com.docker.compose.project';

/** Returns who made a foreign network and what to do about it; "" if unknown. */
function describeForeignNetwork({ driver, labels }: EngineNetworkDetails): string {
  if (driver === 'overlay') return '. A Docker Swarm left it: "swarm check" says how to remove it';
  const project = labels[COMPOSE_LABEL];
  if (project === undefined) return '';
  return `. It belongs to the Compose project ${project}: end that with "docker compose down", or give this network another name`;
}

function planNetwork(
  plan: DevicePlan,
  network: NodeNetwork,
  { networks, devices, sysctls: sysctlValues }: ObservedHostState,
  localNode: LocalNetworkInfo,
): void {
  const { id, vni } = network;
  const bridge = getBridgeName(vni);
  const byName = new Map(devices.map((candidate) => [candidate.name, candidate]));
  const underlay = findUnderlay(devices, localNode.local);
  const mtu = computeNetworkMtu(network, underlay);
  const config = buildEngineNetworkConfig(network, localNode, mtu);
  const existing = networks.filter((candidate) => candidate.labels[NETWORK_LABEL] === id);
  const keptNetwork = existing.find((candidate) => canKeepNetwork(candidate, config) && byName.has(bridge));
  const vxlans = listVxlanSpecs(
    network,
    localNode,
    byName.get(WIREGUARD_DEVICE),
    computeVxlanMtu(network, underlay, keptNetwork ? [keptNetwork] : []),
  );
  const ip = [
    ...planBridgeCommands(network, keptNetwork && byName.get(bridge)),
    ...planVxlanCommands(network, vxlans, byName, !keptNetwork),
  ];
  // Without the bridge, nothing reaches the network's containers.
  const evict = byName.has(bridge) ? [] : existing.map((candidate) => candidate.id);
  const remove = existing.flatMap((candidate) => (candidate === keptNetwork ? [] : [candidate.id]));
  // A bridge of ours that the engine does not know would prevent the engine from creating the new bridge.
  const isUnknownToEngine = !networks.some(({ options }) => options[BRIDGE_OPTION] === bridge);
  const clear = byName.has(bridge) && isUnknownToEngine ? [safeLine`link delete dev ${bridge}`] : [];
  const sysctls = listNetworkSysctls(
    network,
    vxlans.map(({ name }) => name),
    mtu,
  ).flatMap(([name, value]) => (keptNetwork && sysctlValues.get(name) === value ? [] : [`${name}=${value}`]));
  if (!keptNetwork || remove.length + ip.length + sysctls.length > 0) {
    plan.make.set(id, { evict, remove, clear, network: keptNetwork ? undefined : config, ip, sysctls });
  }
}

/**
 * A desired VXLAN device. `local` is the source address of its packets, and `link` the only device that sends them (""
 * allows every device).
 */
interface VxlanSpec {
  name: string;
  local: string;
  link: string;
  mtu: number;
}
function listVxlanSpecs(
  network: NodeNetwork,
  localNode: LocalNetworkInfo,
  wireguard: HostDevice | undefined,
  mtu: number,
): VxlanSpec[] {
  const plain = { name: getVxlanName(network.vni), local: localNode.local, link: '', mtu };
  // An existing tunnel keeps working without the program `wg`, and its peers have no other way to reach this node.
  const local =
    'address' in localNode.tunnel ? localNode.tunnel.address : wireguard?.addresses.map(stripPrefixLength)[0];
  if (local === undefined || !usesTunnel(network)) return [plain];
  // The kernel refuses a larger MTU than the sending device supports.
  const tunneled = {
    local,
    link: WIREGUARD_DEVICE,
    mtu: Math.min(mtu, (wireguard?.mtu ?? Infinity) - VXLAN_BYTES.ipv6),
  };
  return isEncrypted(network)
    ? [{ ...plain, ...tunneled }]
    : [plain, { name: getTunnelVxlanName(network.vni), ...tunneled }];
}

/**
 * An engine that keeps its rules in nftables drops packets from outside, except to ports that it has published itself.
 * Other tables cannot accept what it drops. So the engine must leave the ingress network unprotected, and our own
 * nftables chain `arriving` protects that network. If the engine uses iptables, our rules run before the engine's.
 */
const GATEWAY_MODE = 'com.docker.network.bridge.gateway_mode_ipv4';
const GATEWAY_MODE6 = 'com.docker.network.bridge.gateway_mode_ipv6';

const isIpv6 = (subnet: string): boolean => subnet.includes(':');

/**
 * Builds the engine's configuration of a network. Standalone containers (`docker run`) get addresses only from this
 * node's range, and none at all if the node has no range.
 */
function buildEngineNetworkConfig(
  network: NodeNetwork,
  { nodeId, firewall }: LocalNetworkInfo,
  mtu: number,
): EngineNetworkConfig {
  return {
    name: getEngineNetworkName(network),
    labels: { ...network.labels, [NETWORK_LABEL]: network.id, [NODE_LABEL]: nodeId },
    options: {
      [BRIDGE_OPTION]: getBridgeName(network.vni),
      [NETWORK_OPTIONS.mtu]: String(mtu),
      ...(network.ingress && firewall.startsWith('nftables') && buildUnprotectedOptions(network)),
    },
    internal: network.internal,
    subnets: network.ipam.map((config) => {
      const { subnet, gateway } = config;
      const range = isIpv6(subnet) ? computeIpv6Range(config, network.range) : network.range;
      return { subnet, gateway, range: range || `${gateway}/${isIpv6(subnet) ? '128' : '32'}` };
    }),
  };
}

/** Tasks get the first 2^32 addresses of an IPv6 subnet (manager/rules/networks/pool.ts). */
const TASK_RANGE_SIZE = 2n ** 32n;

/**
 * Returns the node's range in an IPv6 subnet, or "" if it has none. The low bits repeat the node's IPv4 range, so no
 * other node has the same range.
 */
function computeIpv6Range({ subnet, ip_range: limit }: IpamConfig, ipv4Range: string): string {
  const [subnetBlock, ipv4Block] = [parseSubnet(subnet), parseSubnet(ipv4Range)];
  if (!subnetBlock || !ipv4Block || limit !== '') return '';
  const range: IpBlock = {
    family: 6,
    base: subnetBlock.base + TASK_RANGE_SIZE + ipv4Block.base,
    prefix: 96 + ipv4Block.prefix,
  };
  return isBlockWithin(range, subnetBlock) ? formatBlock(range) : '';
}

const buildUnprotectedOptions = ({ ipam }: NodeNetwork): Record<string, string> => ({
  [GATEWAY_MODE]: 'nat-unprotected',
  ...(ipam.some(({ subnet }) => isIpv6(subnet)) && { [GATEWAY_MODE6]: 'nat-unprotected' }),
});

/**
 * Whether an existing network can stay. Its labels, MTU and range in IPv6 may differ: labels are only for people, and
 * the other two are not worth recreating the network.
 */
function canKeepNetwork(existing: EngineNetworkDetails, desired: EngineNetworkConfig): boolean {
  const toComparable = ({ name, internal, subnets, options }: EngineNetworkConfig): string =>
    JSON.stringify([
      name,
      internal,
      options[BRIDGE_OPTION],
      options[GATEWAY_MODE],
      options[GATEWAY_MODE6],
      // Engines from 29 on normalize IPv6 addresses.
      subnets.map(({ subnet, gateway, range }) => [
        canonicalizeSubnet(subnet),
        canonicalizeAddress(gateway),
        isIpv6(subnet) ? '' : canonicalizeSubnet(range),
      ]),
    ]);
  return toComparable(existing) === toComparable(desired);
}

function planBridgeCommands(
  { vni, ipam, ingress, node_address }: NodeNetwork,
  bridge: HostDevice | undefined,
): string[] {
  const name = getBridgeName(vni);
  const mac = ingress && node_address !== '' ? computeBridgeMac(stripPrefixLength(node_address)) : undefined;
  // The engine configures a new bridge itself, with its gateways.
  const bridgeAddresses = bridge?.addresses.map((address) => canonicalizeAddress(stripPrefixLength(address)));
  const missingGateways = bridgeAddresses
    ? ipam.filter(({ gateway }) => !bridgeAddresses.includes(canonicalizeAddress(gateway)))
    : [];
  return [
    ...(bridge?.isUp === false ? [safeLine`link set dev ${name} up`] : []),
    ...missingGateways.map(
      ({ subnet, gateway }) => safeLine`address replace ${gateway}/${subnet.replace(/^.*\//, '')} dev ${name}`,
    ),
    ...(bridge?.callsIptables ? [] : [buildBridgeFilterLine(vni)]),
    ...(mac === undefined || bridge?.mac === mac ? [] : [safeLine`link set dev ${name} address ${mac}`]),
  ];
}

function planVxlanCommands(
  network: NodeNetwork,
  vxlans: readonly VxlanSpec[],
  devices: ReadonlyMap<string, HostDevice>,
  isNewBridge: boolean,
): string[] {
  // Over IPv6, the kernel accepts two devices with one VNI only if the link-local device is created second.
  const firstWrong = vxlans.findIndex((vxlan) => !matchesVxlanSpec(network, vxlan, devices.get(vxlan.name)));
  const wrong = firstWrong < 0 ? [] : vxlans.slice(firstWrong);
  return [
    ...wrong.filter(({ name }) => devices.has(name)).map(({ name }) => safeLine`link delete dev ${name}`),
    ...vxlans.flatMap((vxlan) =>
      planVxlanDevice(network, vxlan, wrong.includes(vxlan) ? undefined : devices.get(vxlan.name), isNewBridge),
    ),
  ];
}

function matchesVxlanSpec(
  { vni, data_path_port: port }: NodeNetwork,
  { local, link }: VxlanSpec,
  device: HostDevice | undefined,
): boolean {
  const { vxlan } = device ?? {};
  return (
    vxlan?.vni === vni &&
    vxlan.port === port &&
    canonicalizeAddress(vxlan.local) === canonicalizeAddress(local) &&
    vxlan.link === link &&
    vxlan.proxy &&
    !vxlan.learning
  );
}

function planVxlanDevice(
  { vni, data_path_port: port }: NodeNetwork,
  { name, local, link, mtu }: VxlanSpec,
  device: HostDevice | undefined,
  isNewBridge: boolean,
): string[] {
  const bridge = getBridgeName(vni);
  const isAttached = device?.master === bridge && device.isUp && !device.learning && device.mtu === mtu;
  if (isAttached && !isNewBridge) return [];
  return buildVxlanLines({ vni, port, name, local, link, mtu }, { exists: device !== undefined });
}

/**
 * Routes with a prefix up to this length count as default routes. A VPN for all traffic adds two such as 0.0.0.0/1 and
 * 128.0.0.0/1, and no network's subnet is that large.
 */
const DEFAULT_ROUTE_PREFIX_MAX = 7;
export const isDefaultRoute = (dst: string): boolean => (parseSubnet(dst)?.prefix ?? 0) <= DEFAULT_ROUTE_PREFIX_MAX;

/** A route as `ip -json` prints it. */
export interface IpRouteJson {
  dst: string;
  dev?: string;
  prefsrc?: string;
  metrics?: { mtu?: number }[];
}
export const getRouteMtu = ({ metrics = [] }: IpRouteJson): number | undefined =>
  metrics.find((metric) => 'mtu' in metric)?.mtu;

/** Parses the output of `ip -json route show`, without default routes. */
export function parseRoutes(json: string): HostRoute[] {
  return parseToolOutput('ip route', json, [], (routes: IpRouteJson[]) =>
    routes
      .filter(({ dst }) => !isDefaultRoute(dst))
      .map((route) => ({ subnet: route.dst, device: route.dev ?? '', source: route.prefsrc, mtu: getRouteMtu(route) })),
  );
}

/** Parses the output of `sysctl -e NAME …`: a line "name = value" for each setting that exists. */
export function parseSysctls(text: string): Map<string, string> {
  return new Map(
    text.split('\n').flatMap((line): [string, string][] => {
      const [, name, value] = /^(\S+) = (.*)$/.exec(line) ?? [];
      return name !== undefined && value !== undefined ? [[name, value]] : [];
    }),
  );
}

/** Validates the specifications of networks. Where Docker rejects the same input, the message is Docker's. */
import { swarmError } from '../../../lib/errors.js';
import {
  toIpBlock,
  blockContains,
  formatIpAddress,
  isBlockWithin,
  blocksOverlap,
  parseIpAddress,
  parseBlock,
  parseCidr,
  countBlockAddresses,
} from '../../../lib/ip.js';
import type { IpBlock } from '../../../lib/ip.js';
import { limits } from '../../../lib/limits.js';
import { getWireguardPort } from '../../../model/network/encryption.js';
import { isNetworkEncrypted, isNetworkUsable } from '../../../model/network/needs.js';
import { NETWORK_OPTIONS } from '../../../model/network/options.js';
import type { IpamConfig, Network, NetworkSpec } from '../../../proto/types.js';
import { findIngress } from '../../store/references.js';
import type { StoreView } from '../../store/types.js';
import {
  findSubnetOverlap,
  getAllocatedClaim,
  computeLookalikeClaim,
  VNI_MAX,
  VNI_MIN,
  getRequestedClaim,
} from '../networks/network-state.js';
import { listHostAddresses } from '../networks/node-addresses.js';
import { getDataPathPort } from '../networks/reserved-ports.js';
import { getNodeName } from '../objects/resolve.js';
import { checkLabels } from './labels.js';
import { checkNameFree } from './names.js';
import { fieldError, isDottedName, specError } from './errors.js';

const VXLAN_HEADERS = 50; // RFC 7348, section 5, over IPv4
const MTU_MIN = { ipv4: 68, ipv6: 1280 }; // RFC 791, section 3.1; RFC 8200, section 5
const PACKET_BYTES_MAX = 65_535;
/**
 * Networks that engines have or create, and the engine's name for our ingress network. Another network with such a name
 * would conflict.
 */
const RESERVED_NAMES: readonly string[] = ['host', 'bridge', 'none', 'default', 'docker_gwbridge', '0-swarm-ingress'];
const PREFIX_RANGE = { 4: { least: 8, most: 29 }, 6: { least: 8, most: 125 } };
/** Special blocks that cannot be subnets, such as loopback and multicast (RFC 6890). */
const RESERVED_BLOCKS = ['0.0.0.0/8', '127.0.0.0/8', '224.0.0.0/3', 'ff00::/8', 'fe80::/10', '::/8'].flatMap(
  (text) => parseBlock(text) ?? [],
);
export const isReservedBlock = (block: IpBlock): boolean =>
  RESERVED_BLOCKS.some((special) => blocksOverlap(special, block));

/** Checks the specification alone. Throws INVALID_SPEC, LIMIT_REACHED. */
export function validateNetworkSpec(spec: NetworkSpec): void {
  checkName(spec.name);
  checkLabels(spec.labels);
  const { driver_config: driver, ipam } = spec;
  if (driver && driver.name !== '' && driver.name !== 'overlay')
    throw specError(`network driver "${driver.name}" is not supported: use "overlay"`);
  checkOptions(driver?.options ?? {}, spec.ipv6_enabled);
  if (spec.ingress && spec.attachable) throw specError('ingress network cannot be attachable');
  if (spec.ingress && spec.internal) throw specError('ingress network cannot be internal');
  const ipamDriver = ipam?.driver?.name ?? '';
  if (ipamDriver !== '' && ipamDriver !== 'default')
    throw specError(`IPAM driver "${ipamDriver}" is not supported: use "default"`);
  const families = (ipam?.configs ?? []).map((config) => checkIpam(config, spec.ipv6_enabled).family);
  if (new Set(families).size < families.length)
    throw specError('ipam configuration: a network has one subnet of IPv4, and one of IPv6, at most');
}

function checkName(name: string): void {
  if (name === '') throw specError('meta: name must be provided');
  if (name.length > limits.name_length_max)
    throw specError(`name must be ${limits.name_length_max} characters or fewer: ${name.slice(0, 99)}`);
  if (!isDottedName(name)) throw specError(`name must be valid as a DNS name component: ${name}`);
  if (RESERVED_NAMES.includes(name)) throw specError(`${name} is a pre-defined network and cannot be created`);
  if (name === '0' || name.startsWith('0-')) throw fieldError('network name', name, SORTS_BEFORE_INGRESS_MESSAGE);
}

/**
 * Engines give a container's default route to the network whose name comes first in byte order. Only these names come
 * before the engine's name of the ingress network (0-swarm-ingress).
 */
const SORTS_BEFORE_INGRESS_MESSAGE =
  'it must not be "0" or begin with "0-", or the network would take the default route of containers from the ingress network, and their ' +
  'published ports would not answer';

/** Checks the MTU and the VXLAN identifier. Other driver options are stored but have no effect, as with Docker. */
function checkOptions(options: Readonly<Record<string, string>>, ipv6: boolean): void {
  checkLabels(options, 'option');
  const mtu = options[NETWORK_OPTIONS.mtu];
  const [min, max] = [ipv6 ? MTU_MIN.ipv6 : MTU_MIN.ipv4, PACKET_BYTES_MAX - VXLAN_HEADERS];
  if (mtu !== undefined && !isNumberBetween(mtu, min, max))
    throw specError(`invalid ${NETWORK_OPTIONS.mtu} "${mtu}": a number from ${min} to ${max}`);
  const id = options[NETWORK_OPTIONS.vxlanId];
  if (id !== undefined && !isNumberBetween(id, VNI_MIN, VNI_MAX))
    throw specError(`invalid ${NETWORK_OPTIONS.vxlanId} "${id}": one number from ${VNI_MIN} to ${VNI_MAX}`);
}

const isNumberBetween = (text: string, min: number, max: number): boolean =>
  /^\d{1,9}$/.test(text) && Number(text) >= min && Number(text) <= max;

function checkIpam({ subnet, ip_range: range, gateway }: IpamConfig, ipv6: boolean): IpBlock {
  const parsed = parseCidr(subnet);
  if (!parsed) throw specError(`ipam configuration: invalid subnet ${subnet}`);
  const block = parseBlock(subnet);
  if (!block) {
    const first = formatIpAddress({ family: parsed.address.family, value: toIpBlock(parsed).base });
    throw specError(`ipam configuration: invalid subnet ${subnet}: its first address is ${first}`);
  }
  const { least, most } = PREFIX_RANGE[block.family];
  if (block.prefix < least || block.prefix > most)
    throw specError(`ipam configuration: invalid subnet ${subnet}: expected a prefix from /${least} to /${most}`);
  if (isReservedBlock(block))
    throw specError(`ipam configuration: invalid subnet ${subnet}: its addresses are reserved`);
  if (block.family === 6 && !ipv6) throw specError(`ipam configuration: subnet ${subnet} needs IPv6 to be enabled`);
  if (range !== '') {
    const parsedRange = parseCidr(range);
    if (!parsedRange) throw specError(`ipam configuration: invalid range ${range}`);
    if (!isBlockWithin(toIpBlock(parsedRange), block))
      throw specError(`ipam configuration: subnet ${subnet} does not contain range ${range}`);
  }
  if (gateway !== '') checkGateway(gateway, subnet, block);
  return block;
}

function checkGateway(gateway: string, subnet: string, block: IpBlock): void {
  const address = parseIpAddress(gateway);
  if (!address) throw specError(`ipam configuration: invalid gateway ${gateway}`);
  if (!blockContains(block, address))
    throw specError(`ipam configuration: subnet ${subnet} does not contain gateway ${gateway}`);
  const isLast = block.family === 4 && address.value === block.base + countBlockAddresses(block) - 1n;
  if (address.value === block.base || isLast)
    throw specError(`ipam configuration: invalid gateway ${gateway}: no host can have this address of ${subnet}`);
}

/**
 * Throws if the name, the VXLAN identifier or a part of the subnet belongs to one of `networks`, or if a node's address
 * is in the subnet. If two conflicting networks are created at the same time, the allocator refuses one of them.
 */
export function checkNetworkFree(
  view: StoreView,
  { id, spec }: Network,
  networks: readonly Network[] = [...view.networks.values()],
): void {
  checkNameFree('network', networks, spec.name);
  if (view.networks.size >= limits.networks_max)
    throw swarmError('LIMIT_REACHED', { what: 'the number of networks', limit: limits.networks_max });
  const ingress = spec.ingress && !spec.extension ? findIngress(networks) : undefined;
  if (ingress) throw swarmError('INGRESS_EXISTS', { id: ingress.id });
  if (isNetworkEncrypted({ spec })) checkWireguardPort(view);
  /** A "claim" is the VXLAN identifier (`vni`, 0 for none) and the subnets that a network has or requests. */
  const requested = getRequestedClaim({ spec });
  if (requested.vni === 0 && requested.subnets.length === 0) return;
  const others = networks
    .filter((network) => network.id !== id)
    .map((network) => (isNetworkUsable(network) ? getAllocatedClaim(network) : getRequestedClaim(network)));
  const owner = others.find(({ vni }) => vni !== 0 && vni === requested.vni);
  if (owner) throw specError(`VXLAN identifier ${requested.vni} is in use by network ${owner.name}`);
  for (const block of requested.subnets) {
    const text = findSubnetText(spec, block);
    const clash = findSubnetOverlap(block, others);
    if (clash)
      throw specError(
        `Pool overlaps with other one on this address space: subnet ${text} and network ${clash.name} (${clash.subnet})`,
      );
    /**
     * An extension is a network that adds addresses to the ingress network. Its subnet must differ from the ingress
     * subnets in more than the first byte, since nodes identify each other by the other three bytes. A subnet that
     * differs only there is a "lookalike".
     */
    const lookalike = spec.extension
      ? findSubnetOverlap(block, networks.filter((one) => one.spec.ingress).map(computeLookalikeClaim))
      : undefined;
    if (lookalike)
      throw specError(
        `subnet ${text} differs from that of network ${lookalike.name} only in its first number: choose another one`,
      );
    for (const node of view.nodes.values()) {
      const host = listHostAddresses(node).find((address) => isBlockWithin(address, block));
      if (!host) continue;
      const addr = formatIpAddress({ family: host.family, value: host.base });
      throw specError(`subnet ${text} contains the address of node ${getNodeName(node) || node.id} (${addr})`);
    }
  }
}

/**
 * Throws if a service publishes the WireGuard port of encrypted networks. That service would receive the traffic
 * between nodes.
 */
export function checkWireguardPort(view: StoreView): void {
  const port = getWireguardPort(getDataPathPort(view));
  const [service] = view.services.byPort(`udp/${port}`);
  if (service)
    throw specError(
      `encrypted networks need UDP port ${port} of the nodes, which service ${service.spec.name} publishes`,
    );
}

const findSubnetText = (spec: NetworkSpec, { family }: IpBlock): string =>
  spec.ipam?.configs.map(({ subnet }) => subnet).find((subnet) => parseBlock(subnet)?.family === family) ?? '';

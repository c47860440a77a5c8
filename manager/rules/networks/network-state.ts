/**
 * Allocates the state of a new network: a unique VXLAN network identifier (VNI), and subnets that overlap with no other
 * network.
 */
import {
  toIpBlock,
  formatIpAddress,
  formatBlock,
  blocksOverlap,
  parseBlock,
  parseCidr,
  type IpBlock,
  type IpFamily,
} from '../../../lib/ip.js';
import { NETWORK_OPTIONS } from '../../../model/network/options.js';
import { getAddressPools, type AddressPoolSettings } from '../../../model/network/pools.js';
import type { IpamConfig, Network, NetworkSpec, NetworkState } from '../../../proto/types.js';
import { findIngressSubnet, findNextSubnet } from './subnets.js';

// Lower identifiers are VLAN identifiers, so the managers never choose them (swarmkit begins here too). Users may still
// request them.
const VNI_AUTO_MIN = 4096;
export const VNI_MIN = 1;
export const VNI_MAX = 2 ** 24 - 1; // the field has 24 bits (RFC 7348, section 5)
/**
 * The prefix of our IPv6 subnets, which are unique local addresses (RFC 4193). The bits after it hold the network's
 * VNI, so each subnet is unique in the cluster without a search.
 */
const ULA_BASE = 0xfd005357n << 96n;

/** The VNI and subnets that a network has or requests. `name` is the network's name. A `vni` of 0 means none. */
export interface NetworkClaim {
  vni: number;
  name: string;
  subnets: readonly IpBlock[];
}

/** Returns the VNI and subnets in the network's state, whether that is stored or was just allocated. */
export function getAllocatedClaim({ spec, state }: Pick<Network, 'spec' | 'state'>): NetworkClaim {
  const subnets = (state?.ipam ?? []).flatMap(({ subnet }) => parseBlock(subnet) ?? []);
  return { vni: state?.vni ?? 0, name: spec.name, subnets };
}

/** Returns the VNI and subnets that the network's specification requests. */
export function getRequestedClaim({ spec }: Pick<Network, 'spec'>): NetworkClaim {
  const subnets = (spec.ipam?.configs ?? []).flatMap(({ subnet }) => parseBlock(subnet) ?? []);
  return { vni: Number(spec.driver_config?.options[NETWORK_OPTIONS.vxlanId] ?? 0), name: spec.name, subnets };
}

/**
 * Returns the subnets that differ from an ingress network's subnet only in their first byte. Networks that add
 * addresses to the ingress network cannot use them, because nodes identify each other by the other three bytes of their
 * addresses (host/network/mark.ts).
 */
export function computeLookalikeClaim(network: Pick<Network, 'spec' | 'state'>): NetworkClaim {
  const { name, subnets } = getAllocatedClaim(network);
  const lookalikes = subnets
    .filter(({ family }) => family === 4)
    .flatMap((block) =>
      Array.from({ length: 256 }, (_, byte) => ({ ...block, base: (BigInt(byte) << 24n) | (block.base & 0xffffffn) })),
    );
  return { vni: 0, name, subnets: lookalikes };
}

/** Where the previous allocation ended. The next search continues from there. */
export interface NetworkAllocationCursor {
  lastVni: number;
  lastSubnet: string;
}

/** The identifiers and addresses that a new network must not get. */
export interface NetworkExclusions {
  taken: readonly NetworkClaim[];
  /** Requested by networks that have no state yet. Never chosen automatically. */
  requested: readonly NetworkClaim[];
  /** Addresses that nodes have outside the cluster. Never chosen automatically. */
  hosts: readonly IpBlock[];
  /** Avoided if possible: hosts have routes to these subnets, or connections with them. */
  routed: readonly IpBlock[];
}

/** Returns the network's state. `err` is set if another network has what this one requests, or if nothing is free. */
export function allocateNetworkState(
  network: Network,
  pools: AddressPoolSettings | undefined,
  exclusions: NetworkExclusions,
  cursor: NetworkAllocationCursor,
): NetworkState {
  try {
    const vni = allocateVni(network, exclusions, cursor.lastVni);
    return { vni, ipam: allocateIpam(network, pools, vni, exclusions, cursor.lastSubnet), err: '' };
  } catch (error) {
    if (error instanceof AllocationError) return { vni: 0, ipam: [], err: error.message };
    throw error;
  }
}

/** Another network has the requested VNI or subnet, or nothing is free. A later attempt may succeed. */
class AllocationError extends Error {}

function allocateVni({ spec }: Network, exclusions: NetworkExclusions, lastVni: number): number {
  const requested = spec.driver_config?.options[NETWORK_OPTIONS.vxlanId];
  if (requested !== undefined) {
    const owner = exclusions.taken.find(({ vni }) => vni === Number(requested));
    if (owner) throw new AllocationError(`VXLAN identifier ${requested} is in use by network ${owner.name}`);
    return Number(requested);
  }
  const taken = new Set([...exclusions.taken, ...exclusions.requested].map(({ vni }) => vni));
  const start = lastVni >= VNI_AUTO_MIN && lastVni < VNI_MAX ? lastVni + 1 : VNI_AUTO_MIN;
  for (let vni = start; vni <= VNI_MAX; vni++) if (!taken.has(vni)) return vni;
  for (let vni = VNI_AUTO_MIN; vni < start; vni++) if (!taken.has(vni)) return vni;
  throw new AllocationError('all VXLAN identifiers are in use');
}

function allocateIpam(
  { spec }: Network,
  pools: AddressPoolSettings | undefined,
  vni: number,
  exclusions: NetworkExclusions,
  lastSubnet: string,
): IpamConfig[] {
  const configured = spec.ipam?.configs ?? [];
  const findConfigured = (family: IpFamily): IpamConfig | undefined =>
    configured.find(({ subnet }) => parseBlock(subnet)?.family === family);
  const allocate = (family: IpFamily): IpamConfig => {
    const block = family === 4 ? allocateSubnet(spec, pools, exclusions, lastSubnet) : computeUlaSubnet(vni);
    return { subnet: formatBlock(block), ip_range: '', gateway: '' };
  };
  const configs = [findConfigured(4) ?? allocate(4), ...(spec.ipv6_enabled ? [findConfigured(6) ?? allocate(6)] : [])];
  return configs.map((config) => completeIpamConfig(config, exclusions.taken));
}

function allocateSubnet(
  { ingress }: NetworkSpec,
  cluster: AddressPoolSettings | undefined,
  exclusions: NetworkExclusions,
  lastSubnet: string,
): IpBlock {
  const taken = [...exclusions.taken, ...exclusions.requested]
    .flatMap(({ subnets }) => subnets)
    .concat(exclusions.hosts);
  const inUse = { taken, routed: exclusions.routed };
  const found = ingress ? findIngressSubnet(cluster, inUse) : findNextSubnet(cluster, inUse, lastSubnet);
  if (found) return found;
  const { pools, prefix } = getAddressPools(cluster);
  throw new AllocationError(
    `no subnet is free: ${pools.join(', ')} in pieces of /${prefix} are in use by networks or hosts. Set other pools with "swarm update --default-addr-pool"`,
  );
}

/** Returns the configuration with its gateway. Throws if another network has a part of the subnet. */
function completeIpamConfig(config: IpamConfig, claims: readonly NetworkClaim[]): IpamConfig {
  const block = parseBlock(config.subnet);
  if (!block) throw new AllocationError(`${config.subnet} is not a valid subnet`);
  const clash = findSubnetOverlap(block, claims);
  if (clash) throw new AllocationError(`subnet ${config.subnet} overlaps with network ${clash.name} (${clash.subnet})`);
  const range = config.ip_range === '' ? undefined : parseCidr(config.ip_range);
  return {
    subnet: config.subnet,
    ip_range: range ? formatBlock(toIpBlock(range)) : '',
    gateway: config.gateway || formatIpAddress({ family: block.family, value: block.base + 1n }),
  };
}

/** Returns the first network with a subnet that overlaps `block`. */
export function findSubnetOverlap(
  block: IpBlock,
  claims: readonly NetworkClaim[],
): { name: string; subnet: string } | undefined {
  for (const { name, subnets } of claims) {
    const other = subnets.find((subnet) => blocksOverlap(subnet, block));
    if (other) return { name, subnet: formatBlock(other) };
  }
  return undefined;
}

const computeUlaSubnet = (vni: number): IpBlock => ({ family: 6, base: ULA_BASE | (BigInt(vni) << 72n), prefix: 64 });

/**
 * Allocates the state of a new network: a unique VXLAN network identifier (VNI), and subnets that overlap with no other
 * network.
 */
import {
  blockOf,
  formatAddress,
  formatBlock,
  overlaps,
  parseBlock,
  parseCidr,
  type Block,
  type Family,
} from '../../../lib/ip.js';
import { NETWORK_OPTIONS } from '../../../model/network/options.js';
import { poolsOf, type Pools } from '../../../model/network/pools.js';
import type { IpamConfig, Network, NetworkSpec, NetworkState } from '../../../proto/types.js';
import { ingressSubnet, nextSubnet } from './subnets.js';

// Lower identifiers are VLAN identifiers, so the managers never choose them (swarmkit begins here too). Users may.
const VNI_FIRST = 4096;
export const VNI_LEAST = 1;
export const VNI_LAST = 2 ** 24 - 1; // the field has 24 bits (RFC 7348, section 5)
/**
 * Prefix of unique local addresses (RFC 4193). The subnet is the network's VXLAN identifier, which makes it unique in
 * the cluster without a search.
 */
const ULA_BASE = 0xfd005357n << 96n;

/** The VNI and subnets that a network has or requests. */
export interface Taken {
  vni: number;
  name: string;
  subnets: readonly Block[];
}

/** Returns the VNI and subnets in the network's state, whether that is stored or was just allocated. */
export function takenBy({ spec, state }: Pick<Network, 'spec' | 'state'>): Taken {
  const subnets = (state?.ipam ?? []).flatMap(({ subnet }) => parseBlock(subnet) ?? []);
  return { vni: state?.vni ?? 0, name: spec.name, subnets };
}

/** Returns the VNI and subnets that the network's specification requests. */
export function requestedBy({ spec }: Pick<Network, 'spec'>): Taken {
  const subnets = (spec.ipam?.configs ?? []).flatMap(({ subnet }) => parseBlock(subnet) ?? []);
  return { vni: Number(spec.driver_config?.options[NETWORK_OPTIONS.vxlanId] ?? 0), name: spec.name, subnets };
}

/**
 * Returns the subnets that differ from an ingress network's subnet only in their first byte. Extensions of the ingress
 * network cannot use them, because nodes identify each other by the other three bytes of their addresses
 * (host/network/mark.ts).
 */
export function twinsOf(network: Pick<Network, 'spec' | 'state'>): Taken {
  const { name, subnets } = takenBy(network);
  const twins = subnets
    .filter(({ family }) => family === 4)
    .flatMap((block) =>
      Array.from({ length: 256 }, (_, byte) => ({ ...block, base: (BigInt(byte) << 24n) | (block.base & 0xffffffn) })),
    );
  return { vni: 0, name, subnets: twins };
}

/** Where the previous allocation ended. The next search continues from there. */
export interface Cursor {
  lastVni: number;
  lastSubnet: string;
}

/** The identifiers and addresses that a new network must not get. */
export interface Others {
  taken: readonly Taken[];
  /** Requested by networks that have no state yet. Never chosen automatically. */
  requested: readonly Taken[];
  /** Addresses that nodes have outside the cluster. Never chosen automatically. */
  hosts: readonly Block[];
  /** Avoided if possible: hosts have routes to these subnets, or connections with them. */
  routed: readonly Block[];
}

/** Returns the network's state. `err` is set if another network has what this one requests, or if nothing is free. */
export function stateOf(network: Network, pools: Pools | undefined, others: Others, cursor: Cursor): NetworkState {
  try {
    const vni = vniOf(network, others, cursor.lastVni);
    return { vni, ipam: ipamOf(network, pools, vni, others, cursor.lastSubnet), err: '' };
  } catch (error) {
    if (error instanceof Shortage) return { vni: 0, ipam: [], err: error.message };
    throw error;
  }
}

/** Another network has the requested VNI or subnet, or nothing is free. A later attempt may succeed. */
class Shortage extends Error {}

function vniOf({ spec }: Network, others: Others, last: number): number {
  const wanted = spec.driver_config?.options[NETWORK_OPTIONS.vxlanId];
  if (wanted !== undefined) {
    const owner = others.taken.find(({ vni }) => vni === Number(wanted));
    if (owner) throw new Shortage(`VXLAN identifier ${wanted} is in use by network ${owner.name}`);
    return Number(wanted);
  }
  const taken = new Set([...others.taken, ...others.requested].map(({ vni }) => vni));
  const start = last >= VNI_FIRST && last < VNI_LAST ? last + 1 : VNI_FIRST;
  for (let vni = start; vni <= VNI_LAST; vni++) if (!taken.has(vni)) return vni;
  for (let vni = VNI_FIRST; vni < start; vni++) if (!taken.has(vni)) return vni;
  throw new Shortage('all VXLAN identifiers are in use');
}

function ipamOf({ spec }: Network, pools: Pools | undefined, vni: number, others: Others, last: string): IpamConfig[] {
  const given = spec.ipam?.configs ?? [];
  const own = (family: Family): IpamConfig | undefined =>
    given.find(({ subnet }) => parseBlock(subnet)?.family === family);
  const chosen = (family: Family): IpamConfig => {
    const block = family === 4 ? cut(spec, pools, others, last) : ulaOf(vni);
    return { subnet: formatBlock(block), ip_range: '', gateway: '' };
  };
  const configs = [own(4) ?? chosen(4), ...(spec.ipv6_enabled ? [own(6) ?? chosen(6)] : [])];
  return configs.map((config) => completed(config, others.taken));
}

function cut({ ingress }: NetworkSpec, cluster: Pools | undefined, others: Others, last: string): Block {
  const taken = [...others.taken, ...others.requested].flatMap(({ subnets }) => subnets).concat(others.hosts);
  const inUse = { taken, routed: others.routed };
  const found = ingress ? ingressSubnet(cluster, inUse) : nextSubnet(cluster, inUse, last);
  if (found) return found;
  const { pools, prefix } = poolsOf(cluster);
  throw new Shortage(
    `no subnet is free: ${pools.join(', ')} in pieces of /${prefix} are in use by networks or hosts. Set other pools with "swarm update --default-addr-pool"`,
  );
}

/** Returns the configuration with its gateway. Throws if another network has a part of the subnet. */
function completed(config: IpamConfig, others: readonly Taken[]): IpamConfig {
  const block = parseBlock(config.subnet);
  if (!block) throw new Shortage(`${config.subnet} is not a valid subnet`);
  const clash = overlapOf(block, others);
  if (clash) throw new Shortage(`subnet ${config.subnet} overlaps with network ${clash.name} (${clash.subnet})`);
  const range = config.ip_range === '' ? undefined : parseCidr(config.ip_range);
  return {
    subnet: config.subnet,
    ip_range: range ? formatBlock(blockOf(range)) : '',
    gateway: config.gateway || formatAddress({ family: block.family, value: block.base + 1n }),
  };
}

/** Returns the first network with a subnet that overlaps `block`. */
export function overlapOf(block: Block, others: readonly Taken[]): { name: string; subnet: string } | undefined {
  for (const { name, subnets } of others) {
    const other = subnets.find((subnet) => overlaps(subnet, block));
    if (other) return { name, subnet: formatBlock(other) };
  }
  return undefined;
}

const ulaOf = (vni: number): Block => ({ family: 6, base: ULA_BASE | (BigInt(vni) << 72n), prefix: 64 });

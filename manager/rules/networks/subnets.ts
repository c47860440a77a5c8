/** Allocates IPv4 subnets from the cluster's address pools. Pure. */
import { blocksOverlap, parseBlock, countBlockAddresses, type IpBlock } from '../../../lib/ip.js';
import { DEFAULT_POOL, getAddressPools, type AddressPoolSettings } from '../../../model/network/pools.js';

/**
 * The part of the default pool that is used first, because it rarely collides: offices and clouds count up from 10.0,
 * and Kubernetes, Podman and VPNs have other defaults.
 */
const PREFERRED_RANGE = '10.237.0.0/16';
/**
 * Used if hosts have routes to the whole default pool. Engines allocate their own networks from 172.17 upward. The
 * second range is set aside for benchmarks (RFC 2544), and not routed on the internet.
 */
const FALLBACK_POOLS = ['172.16.0.0/16', '198.18.0.0/15'];
/** An ingress network has an address for every node, and for every task with a published port. */
const INGRESS_PREFIX = 16;
/** An ingress network takes at most a sixteenth of a pool. */
const INGRESS_SHARE_BITS = 4;

export interface UsedSubnets {
  /** Subnets of other networks, and the addresses of nodes. */
  taken: readonly IpBlock[];
  /** Subnets that hosts use outside the swarm. */
  routed: readonly IpBlock[];
}

/** Returns the next free subnet after `last`, wrapping around at the end of the pools. */
export function findNextSubnet(
  cluster: AddressPoolSettings | undefined,
  inUse: UsedSubnets,
  last: string,
): IpBlock | undefined {
  const { prefix } = getAddressPools(cluster);
  const previous = parseBlock(last);
  return searchAvoidingRoutes(cluster, inUse, (pools, taken) => {
    const preferred = parsePools(isDefaultPool(pools) ? [PREFERRED_RANGE] : []);
    const blocks = parsePools(pools);
    const previousIndex = previous ? blocks.findIndex((pool) => blocksOverlap(pool, previous)) : -1;
    const start = Math.max(previousIndex, 0);
    const pool = blocks[start];
    if (!pool) return undefined;
    // Without a previous subnet, start after the pool's first subnet. Docker gives that one to its ingress network, so
    // skipping it gives networks the same subnets as in Docker.
    const after = getBlockEnd(previous && previousIndex >= 0 ? previous : { ...(preferred[0] ?? pool), prefix });
    let free = findFirstFree(pool, after, prefix, taken);
    for (const other of [...preferred, ...blocks.slice(start + 1), ...blocks.slice(0, start + 1)])
      free ??= findFirstFree(other, other.base, prefix, taken);
    return free;
  });
}

/**
 * Returns the largest free subnet for an ingress network, at least of the default size. It comes from the end of the
 * pools, since hosts and stack files mostly use their beginning.
 */
export function findIngressSubnet(cluster: AddressPoolSettings | undefined, inUse: UsedSubnets): IpBlock | undefined {
  const { prefix: defaultPrefix } = getAddressPools(cluster);
  return searchAvoidingRoutes(cluster, inUse, (pools, taken) => {
    for (let prefix = Math.min(INGRESS_PREFIX, defaultPrefix); prefix <= defaultPrefix; prefix++)
      for (const pool of parsePools(pools).reverse()) {
        const isSmallEnough = prefix === defaultPrefix || prefix >= pool.prefix + INGRESS_SHARE_BITS;
        const free = isSmallEnough ? findLastFree(pool, prefix, taken) : undefined;
        if (free) return free;
      }
    return undefined;
  });
}

/**
 * Looks for a subnet that no host uses or has an IP route to. If there is none, it ignores the hosts' routes step by
 * step, the widest first: those are the most likely to include unused addresses, and one host's route must not keep the
 * whole swarm from getting networks.
 */
function searchAvoidingRoutes(
  cluster: AddressPoolSettings | undefined,
  { taken, routed }: UsedSubnets,
  find: (pools: readonly string[], avoided: readonly IpBlock[]) => IpBlock | undefined,
): IpBlock | undefined {
  const { pools } = getAddressPools(cluster);
  let free = find(pools, [...taken, ...routed]);
  if (free || !find(pools, taken)) return free;
  for (const pool of isDefaultPool(pools) ? FALLBACK_POOLS : []) free ??= find([pool], [...taken, ...routed]);
  for (const ignored of new Set(routed.map(({ prefix }) => prefix).sort((a, b) => a - b)))
    free ??= find(pools, [...taken, ...routed.filter(({ prefix }) => prefix > ignored)]);
  return free;
}

const isDefaultPool = (pools: readonly string[]): boolean => pools.join() === DEFAULT_POOL;
const parsePools = (pools: readonly string[]): IpBlock[] => pools.flatMap((pool) => parseBlock(pool) ?? []);
const getBlockEnd = (block: IpBlock): bigint => block.base + countBlockAddresses(block);

function findFirstFree(pool: IpBlock, from: bigint, prefix: number, taken: readonly IpBlock[]): IpBlock | undefined {
  const size = countBlockAddresses({ ...pool, prefix });
  const gaps = listGaps(pool, taken).map(({ start, end }) => ({
    base: roundUp(start > from ? start : from, size),
    end,
  }));
  const gap = gaps.find(({ base, end }) => base + size <= end);
  return gap && { ...pool, base: gap.base, prefix };
}

function findLastFree(pool: IpBlock, prefix: number, taken: readonly IpBlock[]): IpBlock | undefined {
  const size = countBlockAddresses({ ...pool, prefix });
  const gaps = listGaps(pool, taken).map(({ start, end }) => ({ start, base: end - (end % size) - size }));
  const gap = gaps.findLast(({ start, base }) => base >= start);
  return gap && { ...pool, base: gap.base, prefix };
}

/** Returns the free parts of the pool, in order. */
function listGaps(pool: IpBlock, taken: readonly IpBlock[]): { start: bigint; end: bigint }[] {
  const inside = taken.filter((block) => blocksOverlap(block, pool)).sort((a, b) => Number(a.base - b.base));
  const gaps = [];
  let start = pool.base;
  for (const block of inside) {
    if (block.base > start) gaps.push({ start, end: block.base });
    if (getBlockEnd(block) > start) start = getBlockEnd(block);
  }
  return [...gaps, { start, end: getBlockEnd(pool) }];
}

const roundUp = (value: bigint, size: bigint): bigint => ((value + size - 1n) / size) * size;

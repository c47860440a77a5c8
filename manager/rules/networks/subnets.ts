/** Allocates IPv4 subnets from the cluster's address pools. Pure. */
import { overlaps, parseBlock, sizeOf, type Block } from '../../../lib/ip.js';
import { DEFAULT_POOL, poolsOf, type Pools } from '../../../model/network/pools.js';

/**
 * The part of the default pool that is used first, because it rarely collides: offices and clouds count up from 10.0,
 * and Kubernetes, Podman and VPNs have other defaults.
 */
const RARELY_USED = '10.237.0.0/16';
/**
 * Used if hosts have routes to the whole default pool. Engines allocate their own networks from 172.17 upward. The
 * second range is set aside for benchmarks (RFC 2544), and not routed on the internet.
 */
const FALLBACK_POOLS = ['172.16.0.0/16', '198.18.0.0/15'];
/** An ingress network has an address for every node, and for every task with a published port. */
const INGRESS_PREFIX = 16;
/** An ingress network takes at most a sixteenth of a pool. */
const INGRESS_SHARE_BITS = 4;

export interface InUse {
  /** Subnets of other networks, and the addresses of nodes. */
  taken: readonly Block[];
  /** Subnets that hosts use outside the swarm. */
  routed: readonly Block[];
}

/** Returns the next free subnet after `last`, wrapping around at the end of the pools. */
export function nextSubnet(cluster: Pools | undefined, inUse: InUse, last: string): Block | undefined {
  const { prefix } = poolsOf(cluster);
  const previous = parseBlock(last);
  return search(cluster, inUse, (pools, taken) => {
    const rare = blocksOf(isDefault(pools) ? [RARELY_USED] : []);
    const blocks = blocksOf(pools);
    const at = previous ? blocks.findIndex((pool) => overlaps(pool, previous)) : -1;
    const start = Math.max(at, 0);
    const pool = blocks[start];
    if (!pool) return undefined;
    // The very first subnet is used last. Docker's ingress network has it, so networks get the same subnets as in
    // Docker.
    const after = endOf(previous && at >= 0 ? previous : { ...(rare[0] ?? pool), prefix });
    let free = firstFree(pool, after, prefix, taken);
    for (const other of [...rare, ...blocks.slice(start + 1), ...blocks.slice(0, start + 1)])
      free ??= firstFree(other, other.base, prefix, taken);
    return free;
  });
}

/**
 * Returns the largest free subnet for an ingress network, at least of the default size. It comes from the end of the
 * pools, since hosts and stack files mostly use their beginning.
 */
export function ingressSubnet(cluster: Pools | undefined, inUse: InUse): Block | undefined {
  const { prefix: ordinary } = poolsOf(cluster);
  return search(cluster, inUse, (pools, taken) => {
    for (let prefix = Math.min(INGRESS_PREFIX, ordinary); prefix <= ordinary; prefix++)
      for (const pool of blocksOf(pools).reverse()) {
        const isSmallEnough = prefix === ordinary || prefix >= pool.prefix + INGRESS_SHARE_BITS;
        const free = isSmallEnough ? lastFree(pool, prefix, taken) : undefined;
        if (free) return free;
      }
    return undefined;
  });
}

/**
 * Looks for a subnet that no host uses. If there is none, the widest routes are ignored first: they are the most likely
 * to have gaps, and one host's route must not keep the whole swarm from getting networks.
 */
function search(
  cluster: Pools | undefined,
  { taken, routed }: InUse,
  find: (pools: readonly string[], avoided: readonly Block[]) => Block | undefined,
): Block | undefined {
  const { pools } = poolsOf(cluster);
  let free = find(pools, [...taken, ...routed]);
  if (free || !find(pools, taken)) return free;
  for (const pool of isDefault(pools) ? FALLBACK_POOLS : []) free ??= find([pool], [...taken, ...routed]);
  for (const ignored of new Set(routed.map(({ prefix }) => prefix).sort((a, b) => a - b)))
    free ??= find(pools, [...taken, ...routed.filter(({ prefix }) => prefix > ignored)]);
  return free;
}

const isDefault = (pools: readonly string[]): boolean => pools.join() === DEFAULT_POOL;
const blocksOf = (pools: readonly string[]): Block[] => pools.flatMap((pool) => parseBlock(pool) ?? []);
const endOf = (block: Block): bigint => block.base + sizeOf(block);

function firstFree(pool: Block, from: bigint, prefix: number, taken: readonly Block[]): Block | undefined {
  const size = sizeOf({ ...pool, prefix });
  const gaps = gapsIn(pool, taken).map(({ start, end }) => ({ base: roundUp(start > from ? start : from, size), end }));
  const gap = gaps.find(({ base, end }) => base + size <= end);
  return gap && { ...pool, base: gap.base, prefix };
}

function lastFree(pool: Block, prefix: number, taken: readonly Block[]): Block | undefined {
  const size = sizeOf({ ...pool, prefix });
  const gaps = gapsIn(pool, taken).map(({ start, end }) => ({ start, base: end - (end % size) - size }));
  const gap = gaps.findLast(({ start, base }) => base >= start);
  return gap && { ...pool, base: gap.base, prefix };
}

/** Returns the free parts of the pool, in order. */
function gapsIn(pool: Block, taken: readonly Block[]): { start: bigint; end: bigint }[] {
  const inside = taken.filter((block) => overlaps(block, pool)).sort((a, b) => Number(a.base - b.base));
  const gaps = [];
  let start = pool.base;
  for (const block of inside) {
    if (block.base > start) gaps.push({ start, end: block.base });
    if (endOf(block) > start) start = endOf(block);
  }
  return [...gaps, { start, end: endOf(pool) }];
}

const roundUp = (value: bigint, size: bigint): bigint => ((value + size - 1n) / size) * size;

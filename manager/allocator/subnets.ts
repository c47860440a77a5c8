/** Cuts IPv4 subnets from the cluster's pools. Pure. */
import { overlaps, parseBlock, sizeOf, type Block } from '../../lib/ip.js';
import type { Cluster } from '../../proto/types.js';

// Docker reference, "docker swarm init": --default-addr-pool, --default-addr-pool-mask-length.
const DEFAULT_POOLS: readonly string[] = ['10.0.0.0/8'];
const DEFAULT_SUBNET_SIZE = 24;
/** An ingress network has an address for every node, and for every task with a published port. */
const INGRESS_PREFIX = 16;
/** It takes at most a sixteenth of a pool. */
const INGRESS_SHARE_BITS = 4;

export type Pools = Pick<Cluster, 'default_addr_pool' | 'subnet_size'>;

/** Returns the pools from which networks get their subnets, and the size of ordinary subnets. */
export function poolsOf(cluster: Pools | undefined): { pools: readonly string[]; prefix: number } {
  const pools = cluster?.default_addr_pool.length ? cluster.default_addr_pool : DEFAULT_POOLS;
  return { pools, prefix: cluster?.subnet_size || DEFAULT_SUBNET_SIZE };
}

/**
 * Returns the next free subnet after `last`, and starts again at the end of the pools. The very first subnet comes
 * last: Docker's ingress network has it, so networks get the same subnets as there.
 */
export function nextSubnet(cluster: Pools | undefined, taken: readonly Block[], last: string): Block | undefined {
  const { pools, prefix } = poolsOf(cluster);
  const blocks = blocksOf(pools);
  const previous = parseBlock(last);
  const at = previous ? blocks.findIndex((pool) => overlaps(pool, previous)) : -1;
  const start = Math.max(at, 0);
  const pool = blocks[start];
  if (!pool) return undefined;
  const after = endOf(previous && at >= 0 ? previous : { ...pool, prefix });
  const found = firstFree(pool, after, prefix, taken);
  if (found) return found;
  for (const other of [...blocks.slice(start + 1), ...blocks.slice(0, start + 1)]) {
    const free = firstFree(other, other.base, prefix, taken);
    if (free) return free;
  }
  return undefined;
}

/**
 * Returns the largest free subnet for an ingress network, at least an ordinary one. It comes from the end of the pools,
 * since hosts and stack files mostly use their beginning.
 */
export function ingressSubnet(cluster: Pools | undefined, taken: readonly Block[]): Block | undefined {
  const { pools, prefix: ordinary } = poolsOf(cluster);
  const blocks = blocksOf(pools).reverse();
  for (let prefix = Math.min(INGRESS_PREFIX, ordinary); prefix <= ordinary; prefix++)
    for (const pool of blocks) {
      const isSmallEnough = prefix === ordinary || prefix >= pool.prefix + INGRESS_SHARE_BITS;
      const free = isSmallEnough ? lastFree(pool, prefix, taken) : undefined;
      if (free) return free;
    }
  return undefined;
}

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

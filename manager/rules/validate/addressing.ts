import type { Cluster, Node } from '../../../proto/types.js';
import { isWithin, overlaps, parseBlock, type Block } from '../../../lib/ip.js';
import { someOf } from '../../../lib/some-of.js';
import { hostSubnetsOf, routeInWords, rulesOut } from '../../../model/network/host-subnets.js';
import { DEFAULT_POOL, poolsOf, type Pools } from '../../../model/network/pools.js';
import { nodeName } from '../../../model/node/name.js';
import { isReserved } from './network-spec.js';
import { problem } from './problem.js';

const SUBNET_MOST = 29; // eight addresses, five of them for tasks and services, as with Docker
const PORT = { least: 1024, most: 49_151 }; // registered ports (RFC 6335, section 6), as in Docker
const POOLS_MOST = 100; // each new network may search all pools

/**
 * Checks the cluster's address pools, and the port of its overlay networks. Throws INVALID_SPEC, in Docker's
 * wording, for pools that are too small for a subnet, and for an unsuitable port.
 */
export function validateAddressing(
  addressing: Pick<Cluster, 'default_addr_pool' | 'subnet_size' | 'data_path_port'>,
): void {
  const { prefix } = poolsOf(addressing);
  const { default_addr_pool: pools, data_path_port: port } = addressing;
  if (prefix > SUBNET_MOST) throw problem(`subnet size is out of range: ${prefix}`);
  if (pools.length > POOLS_MOST)
    throw problem(`${pools.length} default address pools: at most ${POOLS_MOST} are allowed`);
  const blocks: Block[] = [];
  for (const pool of poolsOf(addressing).pools) {
    const block = parseBlock(pool);
    if (block?.family !== 4)
      throw problem(`invalid default address pool "${pool}": a subnet of IPv4, such as 10.0.0.0/8`);
    if (isReserved(block)) throw problem(`invalid default address pool "${pool}": its addresses are reserved`);
    if (prefix < block.prefix) throw problem(`invalid CIDR: "${pool}". Subnet size is too small for pool: ${prefix}`);
    const other = blocks.find((known) => overlaps(known, block));
    if (other) throw problem(`default address pools overlap: ${pools.join(', ')}`);
    blocks.push(block);
  }
  if (port !== 0 && (port < PORT.least || port > PORT.most))
    throw problem(`Datapath port number is not in valid range (1024-49151) : ${port}`);
}

/**
 * Throws INVALID_SPEC for a pool that lies entirely within a subnet that hosts already use. The default pool is exempt,
 * since it has a fallback.
 */
export function checkPoolsUsable(cluster: Pools, nodes: Iterable<Node>): void {
  const used = hostSubnetsOf(nodes);
  for (const pool of cluster.default_addr_pool.filter((each) => each !== DEFAULT_POOL)) {
    const block = parseBlock(pool);
    const route = block && used.find((each) => isWithin(block, each.block) && rulesOut(each, block));
    if (!route) continue;
    const where = `${routeInWords(route)} on ${someOf(route.nodes.map(nodeName))}`;
    throw problem(`all of the address pool ${pool} belongs to ${where}. Choose addresses that no machine has`);
  }
}

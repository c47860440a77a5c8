/**
 * Validates the cluster's address pools, from which overlay networks get their subnets, and its VXLAN port
 * (`data_path_port`, where 0 means the default).
 */
import type { Cluster, Node } from '../../../proto/types.js';
import { isBlockWithin, blocksOverlap, parseBlock, type IpBlock } from '../../../lib/ip.js';
import { formatShortList } from '../../../lib/short-list.js';
import { listHostSubnets, describeHostRoute, conflictsWithOverlay } from '../../../model/network/host-subnets.js';
import { DEFAULT_POOL, getAddressPools, type AddressPoolSettings } from '../../../model/network/pools.js';
import { getNodeName } from '../../../model/node/name.js';
import { isReservedBlock } from './network-spec.js';
import { specError } from './errors.js';

const SUBNET_PREFIX_MAX = 29; // eight addresses, five of them for tasks and services, as with Docker
const PORT_RANGE = { least: 1024, most: 49_151 }; // registered ports (RFC 6335, section 6), as in Docker
const POOLS_MAX = 100; // each new network may search all pools

/**
 * Checks the cluster's address pools, and the port of its overlay networks. Throws INVALID_SPEC, in Docker's
 * wording, for pools that are too small for a subnet, and for an unsuitable port.
 */
export function validateAddressing(
  addressing: Pick<Cluster, 'default_addr_pool' | 'subnet_size' | 'data_path_port'>,
): void {
  const { prefix } = getAddressPools(addressing);
  const { default_addr_pool: pools, data_path_port: port } = addressing;
  if (prefix > SUBNET_PREFIX_MAX) throw specError(`subnet size is out of range: ${prefix}`);
  if (pools.length > POOLS_MAX)
    throw specError(`${pools.length} default address pools: at most ${POOLS_MAX} are allowed`);
  const blocks: IpBlock[] = [];
  for (const pool of getAddressPools(addressing).pools) {
    const block = parseBlock(pool);
    if (block?.family !== 4)
      throw specError(`invalid default address pool "${pool}": a subnet of IPv4, such as 10.0.0.0/8`);
    if (isReservedBlock(block)) throw specError(`invalid default address pool "${pool}": its addresses are reserved`);
    if (prefix < block.prefix) throw specError(`invalid CIDR: "${pool}". Subnet size is too small for pool: ${prefix}`);
    const other = blocks.find((known) => blocksOverlap(known, block));
    if (other) throw specError(`default address pools overlap: ${pools.join(', ')}`);
    blocks.push(block);
  }
  if (port !== 0 && (port < PORT_RANGE.least || port > PORT_RANGE.most))
    throw specError(`Datapath port number is not in valid range (1024-49151) : ${port}`);
}

/**
 * Throws INVALID_SPEC for a pool that lies entirely within a subnet that hosts already use. The default pool is exempt,
 * since it has a fallback.
 */
export function checkPoolsUsable(cluster: AddressPoolSettings, nodes: Iterable<Node>): void {
  const hostSubnets = listHostSubnets(nodes);
  for (const pool of cluster.default_addr_pool.filter((each) => each !== DEFAULT_POOL)) {
    const block = parseBlock(pool);
    const route =
      block && hostSubnets.find((each) => isBlockWithin(block, each.block) && conflictsWithOverlay(each, block));
    if (!route) continue;
    const where = `${describeHostRoute(route)} on ${formatShortList(route.nodes.map(getNodeName))}`;
    throw specError(`all of the address pool ${pool} belongs to ${where}. Choose addresses that no machine has`);
  }
}

/** The address pools from which overlay networks get their subnets. */
import type { Cluster } from '../../proto/types.js';

// Docker reference, "docker swarm init": --default-addr-pool, --default-addr-pool-mask-length.
export const DEFAULT_POOL = '10.0.0.0/8';
const DEFAULT_SUBNET_SIZE = 24;

export type AddressPoolSettings = Pick<Cluster, 'default_addr_pool' | 'subnet_size'>;

/** Returns the pools in their order, and the default prefix length of a subnet. */
export function getAddressPools(cluster: AddressPoolSettings | undefined): { pools: string[]; prefix: number } {
  const pools = cluster?.default_addr_pool.length ? cluster.default_addr_pool : [DEFAULT_POOL];
  return { pools, prefix: cluster?.subnet_size || DEFAULT_SUBNET_SIZE };
}

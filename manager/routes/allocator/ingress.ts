import { generateId } from '../../../lib/id.js';
import type { Random } from '../../../lib/random.js';
import type { Cluster } from '../../../proto/types.js';
import { buildIngressNetwork } from '../../rules/networks/ingress.js';
import { allocateNetworkState, type NetworkExclusions } from '../../rules/networks/network-state.js';
import type { StoreChange } from '../../store/types.js';

/**
 * Returns the first objects of a new cluster: the cluster itself, and the network of the routing mesh. `founder`
 * describes the host that creates the cluster: it has the addresses (`hosts`) and subnets (`routed`) that this host
 * uses, which the network must avoid. If it is given, the network's subnet is chosen here, since the leader's address
 * allocator would otherwise choose it before that host has reported them. No other network exists yet, so no subnets
 * are `taken` or `requested`.
 */
export function planNewCluster(
  cluster: Cluster,
  random: Random,
  { ipv6, founder }: { ipv6: boolean; founder?: Pick<NetworkExclusions, 'hosts' | 'routed'> },
): StoreChange[] {
  const object: Cluster = { ...cluster, ingress_made: true };
  const network = buildIngressNetwork(generateId(random), ipv6);
  const exclusions = founder && { taken: [], requested: [], ...founder };
  const state = exclusions ? allocateNetworkState(network, cluster, exclusions, { lastVni: 0, lastSubnet: '' }) : null;
  return [
    { action: 'create', kind: 'cluster', object },
    { action: 'create', kind: 'network', object: { ...network, state } },
  ];
}

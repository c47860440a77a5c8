import { generateId } from '../../../lib/id.js';
import type { Random } from '../../../lib/random.js';
import { makeNetwork } from '../../../proto/objects.js';
import type { Cluster, Network } from '../../../proto/types.js';
import { allocateNetworkState, type NetworkExclusions } from '../../rules/networks/network-state.js';
import { findIngress } from '../../store/references.js';
import type { StoreChange, StoreView } from '../../store/types.js';

const INGRESS_NAME = 'ingress'; // as in Docker

function buildIngressNetwork(id: string, ipv6_enabled: boolean): Network {
  const spec = { name: INGRESS_NAME, driver_config: { name: 'overlay' }, ingress: true, ipv6_enabled };
  return makeNetwork({ id, spec });
}
const toCreateChange = (object: Network): StoreChange => ({ action: 'create', kind: 'network', object });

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
  return [{ action: 'create', kind: 'cluster', object }, toCreateChange({ ...network, state })];
}

/**
 * Creates the ingress network, once, in a cluster that was created by a version of swarm-ts without the routing mesh.
 * The cluster's `ingress_made` records that, so the network is not created again if a user removes it.
 */
export function planIngressCreation(view: StoreView, newNetworkId: () => string): StoreChange[] {
  const cluster = view.cluster();
  if (!cluster || cluster.ingress_made) return [];
  const exists = findIngress(view.networks.values()) !== undefined || view.networks.byName(INGRESS_NAME) !== undefined;
  const markCreated: StoreChange = { action: 'update', kind: 'cluster', object: { ...cluster, ingress_made: true } };
  return exists ? [markCreated] : [markCreated, toCreateChange(buildIngressNetwork(newNetworkId(), false))];
}

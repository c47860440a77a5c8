/** Lists the owners of addresses in a network (its "members"), for `network inspect`. */
import { parseIpAddress } from '../../../lib/ip.js';
import { computeBridgeMac, computeContainerMac } from '../../../model/network/facts.js';
import { holdsAddresses } from '../../../model/network/needs.js';
import { formatContainerName } from '../../../model/task/name.js';
import type { NetworkMember } from '../../../proto/gen/swarm/v1/NetworkMember.js';
import type { Network } from '../../../proto/types.js';
import { listValidAttachedContainers } from '../../rules/networks/attached-containers.js';
import { SubnetAddressPool } from '../../rules/networks/pool.js';
import { getNodeName } from '../../rules/objects/resolve.js';
import type { StoreView } from '../../store/types.js';

/**
 * Returns the members in the order of their addresses. A `range` is the block of addresses that a node has in an
 * attachable network, for its standalone containers.
 */
export function listNetworkMembers(view: StoreView, { id, spec, state }: Network): NetworkMember[] {
  const members: NetworkMember[] = [];
  const add = (member: Omit<NetworkMember, 'node_id' | 'mac'> & Partial<NetworkMember>): void => {
    members.push({ node_id: '', mac: '', ...member });
  };
  for (const { gateway } of state?.ipam ?? []) add({ kind: 'gateway', id: '', name: 'gateway', addresses: [gateway] });
  for (const service of view.services.values()) {
    const addresses = (service.endpoint?.virtual_ips ?? [])
      .filter((ip) => ip.network_id === id)
      .map(({ addr }) => addr);
    if (addresses.length > 0) add({ kind: 'service', id: service.id, name: service.spec.name, addresses });
  }
  for (const task of view.tasks.values()) {
    if (!holdsAddresses(task)) continue;
    const addresses = task.networks.find(({ network_id }) => network_id === id)?.addresses;
    const name = formatContainerName(task);
    const { node_id } = task;
    if (addresses)
      add({ kind: 'task', id: task.id, name, addresses, node_id, mac: computeContainerMac(getFirstIp(addresses)) });
  }
  for (const node of view.nodes.values()) {
    const nodeFields = { node_id: node.id, name: getNodeName(node) || node.id };
    const addresses = node.attachments.find(({ network_id }) => network_id === id)?.addresses;
    if (addresses?.length && spec.ingress)
      add({ kind: 'node', id: node.id, ...nodeFields, addresses, mac: computeBridgeMac(getFirstIp(addresses)) });
    else if (addresses?.length) add({ kind: 'range', id: node.id, ...nodeFields, addresses });
    for (const { container_id, name, mac, addresses, network_id } of listValidAttachedContainers(node, view))
      if (network_id === id) add({ kind: 'container', id: container_id, name, addresses, node_id: node.id, mac });
  }
  return members.sort((a, b) => compare(getSortKey(a), getSortKey(b)));
}

/** Returns the first address, without the prefix length. */
const getFirstIp = ([first = '']: readonly string[]): string => first.replace(/\/\d+$/, '');
const getSortKey = ({ addresses }: NetworkMember): bigint => parseIpAddress(getFirstIp(addresses))?.value ?? 0n;
const compare = (a: bigint, b: bigint): number => (a === b ? 0 : a < b ? -1 : 1);

/**
 * Counts IPv4 addresses. The whole range of each node counts as used, so the standalone containers inside it are not
 * counted again.
 */
export function countAddressUsage(
  { spec, state }: Network,
  members: readonly NetworkMember[],
): { addresses_used: number; addresses_total: number } {
  const config = state?.ipam[0];
  if (!config) return { addresses_used: 0, addresses_total: 0 };
  const pool = new SubnetAddressPool(config, spec.attachable);
  for (const { kind, addresses } of members)
    if (kind !== 'gateway' && kind !== 'container') pool.adjustUsage(addresses[0] ?? '', 1);
  return { addresses_used: pool.used, addresses_total: pool.total };
}

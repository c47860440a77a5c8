/**
 * Placement filters for tasks in overlay networks (`needsAddresses`). Each filter returns a requirement that a node
 * must meet to get the task, or undefined if it does not apply. `listRejections` says why one node fails it, and
 * `explain` sums that up for several nodes.
 */
import { formatBlock, parseBlock } from '../../../../lib/ip.js';
import { canEncrypt, getEffectiveEncryptionMode, getEncryptionState } from '../../../../model/network/encryption.js';
import { findConflictingSubnet, describeHostRoute } from '../../../../model/network/host-subnets.js';
import { isNetworkEncrypted, isInMesh, needsAddresses, listClusterNetworks } from '../../../../model/network/needs.js';
import { findBridgeFilterFault } from '../../../../model/node/faults.js';
import type { Task } from '../../../../proto/types.js';
import { findIngress } from '../../../store/references.js';
import type { StoreView } from '../../../store/types.js';
import { formatNodeCount, type PlacementRequirement, type PlacementFilter } from './filter.js';

const OVERLAY_SUPPORT: PlacementRequirement = {
  key: 'networked',
  dependsOnNodeOnly: true,
  fits: ({ node }) => !node.description?.network_problem,
  listRejections: ({ node }) => [
    `no task in an overlay network can start on it: ${node.description?.network_problem ?? ''}`,
  ],
  explain: (count) => `cannot use overlay networks on ${formatNodeCount(count)}`,
};

const BRIDGE_FILTER: PlacementRequirement = {
  key: 'br_netfilter',
  dependsOnNodeOnly: true,
  fits: ({ node }) => !findBridgeFilterFault(node),
  listRejections: ({ node }) => [
    `its kernel lacks the module br_netfilter, which virtual addresses need. ${findBridgeFilterFault(node)?.advice ?? ''}`,
  ],
  explain: (count) => `kernel module br_netfilter missing on ${formatNodeCount(count)}`,
};

const NETWORK_ENCRYPTION: PlacementRequirement = {
  key: 'encrypts',
  dependsOnNodeOnly: true,
  fits: ({ node }) => canEncrypt(node.description),
  listRejections: () => [
    'it cannot encrypt overlay networks, which a network of the task requires ("swarm check" on it says why)',
  ],
  explain: (count) => `cannot encrypt overlay networks on ${formatNodeCount(count)}`,
};

const CLUSTER_ENCRYPTION: PlacementRequirement = {
  ...NETWORK_ENCRYPTION,
  key: 'encrypts all',
  fits: ({ node }) => getEncryptionState(node) !== 'unable',
  listRejections: () => ['it cannot encrypt overlay networks, which the swarm requires ("swarm status" says why)'],
};

/**
 * If the task is in an overlay network, requires a node that can run such networks. A node may be unable to, for
 * example because a user has uninstalled a program that overlay networks need.
 */
export const requireOverlaySupport: PlacementFilter = (task) => (needsAddresses(task) ? OVERLAY_SUPPORT : undefined);

/** If the task is in an overlay network, requires the kernel module that virtual IPs need. */
export const requireBridgeFilter: PlacementFilter = (task) => (needsAddresses(task) ? BRIDGE_FILTER : undefined);

/**
 * If a network of the task must be encrypted, requires a node that can encrypt overlay traffic. Such traffic is never
 * sent unencrypted. A task in the routing mesh (`isInMesh`) also uses the ingress network.
 */
export const requireNetworkEncryption: PlacementFilter = (task, networks) => {
  const used = listClusterNetworks(task.spec).flatMap(({ target }) => networks.get(target) ?? []);
  const ingress = isInMesh(task) ? findIngress(networks.values()) : undefined;
  return [...used, ...(ingress ? [ingress] : [])].some(isNetworkEncrypted) ? NETWORK_ENCRYPTION : undefined;
};

/** If the swarm requires encryption of all networks, requires a node that can encrypt overlay traffic. */
export const requireClusterEncryption = (task: Task, view: StoreView): PlacementRequirement | undefined =>
  getEffectiveEncryptionMode(view.cluster(), view.nodes.size) === 'required' && needsAddresses(task)
    ? CLUSTER_ENCRYPTION
    : undefined;

/** Requires a node whose host has no route that conflicts with a subnet of the task's networks. */
export const requireFreeSubnets: PlacementFilter = (task, networks) => {
  const subnets = task.networks.flatMap(({ network_id }) => networks.get(network_id)?.state?.ipam[0]?.subnet ?? []);
  if (subnets.length === 0) return undefined;
  const blocks = subnets.flatMap((subnet) => parseBlock(subnet) ?? []);
  return {
    key: subnets.join(),
    dependsOnNodeOnly: true,
    fits: ({ node }) => blocks.every((block) => !findConflictingSubnet(node, block)),
    listRejections: ({ node }) =>
      blocks.flatMap((block) => {
        const route = findConflictingSubnet(node, block);
        return route ? `the task's subnet ${formatBlock(block)} overlaps with ${describeHostRoute(route)}` : [];
      }),
    explain: (count) => `a network's subnet overlaps with a route on ${formatNodeCount(count)}`,
  };
};

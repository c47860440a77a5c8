/** Placement filters for tasks in overlay networks. */
import { formatBlock, parseBlock } from '../../../../lib/ip.js';
import { hasDefault } from '../../../../model/defaults.js';
import { EXTENSIONS_LEVEL } from '../../../../model/features/table.js';
import { canEncrypt, encryptionOf, encryptionStateOf } from '../../../../model/network/encryption.js';
import { obstacleOn, routeInWords } from '../../../../model/network/host-subnets.js';
import { isEncrypted, isInMesh, needsAddresses, storedNetworks } from '../../../../model/network/needs.js';
import { findBridgeFilterFault } from '../../../../model/node/faults.js';
import type { Cluster, Task } from '../../../../proto/types.js';
import { ingressOf } from '../../../store/references.js';
import { nodeLevel } from '../../objects/levels.js';
import { nodes, type Demand, type Filter } from './filter.js';

const networked: Demand = {
  key: 'networked',
  isOfNode: true,
  fits: ({ node }) => !node.description?.network_problem,
  refusals: ({ node }) => [`no task in an overlay network can start on it: ${node.description?.network_problem ?? ''}`],
  explain: (count) => `cannot use overlay networks on ${nodes(count)}`,
};

const filtersBridges: Demand = {
  key: 'br_netfilter',
  isOfNode: true,
  fits: ({ node }) => !findBridgeFilterFault(node),
  refusals: ({ node }) => [
    `its kernel lacks the module br_netfilter, which virtual addresses need. ${findBridgeFilterFault(node)?.advice ?? ''}`,
  ],
  explain: (count) => `kernel module br_netfilter missing on ${nodes(count)}`,
};

const encrypts: Demand = {
  key: 'encrypts',
  isOfNode: true,
  fits: ({ node }) => canEncrypt(node.description),
  refusals: () => [
    'it cannot encrypt overlay networks, which a network of the task requires ("swarm check" on it says why)',
  ],
  explain: (count) => `cannot encrypt overlay networks on ${nodes(count)}`,
};

const encryptsAll: Demand = {
  ...encrypts,
  key: 'encrypts all',
  fits: ({ node }) => encryptionStateOf(node) !== 'unable',
  refusals: () => ['it cannot encrypt overlay networks, which the swarm requires ("swarm status" says why)'],
};

const knowsExtensions: Demand = {
  key: 'extension',
  isOfNode: true,
  fits: ({ node }) => nodeLevel(node) >= EXTENSIONS_LEVEL,
  refusals: () => ['its swarmd is too old for an extension of the ingress network, in which the task has its address'],
  explain: (count) => `swarmd too old for a larger ingress network on ${nodes(count)}`,
};

/**
 * If the task is in an overlay network, requires a node that can run such networks. A user may have uninstalled a
 * program that they need.
 */
export const networking: Filter = (task) => (needsAddresses(task) ? networked : undefined);

/**
 * If the task is in an overlay network, requires the kernel module that virtual IPs need. Older swarms are exempt,
 * since they may have tasks that use no virtual IP.
 */
export const requireBridgeFilter = (task: Task, cluster: Cluster | undefined): Demand | undefined =>
  cluster && hasDefault(cluster, 'networks_need_bridge_filter') && needsAddresses(task) ? filtersBridges : undefined;

/**
 * If a network of the task must be encrypted, requires a node that can encrypt overlay traffic. Such traffic is never
 * sent unencrypted.
 */
export const encryption: Filter = (task, networks) => {
  const used = storedNetworks(task.spec).flatMap(({ target }) => networks.get(target) ?? []);
  const mesh = isInMesh(task) ? ingressOf(networks.values()) : undefined;
  return [...used, ...(mesh ? [mesh] : [])].some(isEncrypted) ? encrypts : undefined;
};

/** If the swarm requires encryption of all networks, requires a node that can encrypt overlay traffic. */
export const requiredEncryption = (task: Task, cluster: Cluster | undefined): Demand | undefined =>
  encryptionOf(cluster) === 'required' && needsAddresses(task) ? encryptsAll : undefined;

/**
 * If the task's address is in an extension of the ingress network (a network that adds addresses to it), requires a
 * node whose version supports extensions.
 */
export const extensions: Filter = (task, networks) =>
  task.networks.some(({ network_id }) => networks.get(network_id)?.spec.extension) ? knowsExtensions : undefined;

/** Requires a node whose host has no route that conflicts with a subnet of the task's networks. */
export const freeSubnets: Filter = (task, networks) => {
  const subnets = task.networks.flatMap(({ network_id }) => networks.get(network_id)?.state?.ipam[0]?.subnet ?? []);
  if (subnets.length === 0) return undefined;
  const blocks = subnets.flatMap((subnet) => parseBlock(subnet) ?? []);
  return {
    key: subnets.join(),
    isOfNode: true,
    fits: ({ node }) => blocks.every((block) => !obstacleOn(node, block)),
    refusals: ({ node }) =>
      blocks.flatMap((block) => {
        const route = obstacleOn(node, block);
        return route ? `the task's subnet ${formatBlock(block)} overlaps with ${routeInWords(route)}` : [];
      }),
    explain: (count) => `a network's subnet overlaps with a route on ${nodes(count)}`,
  };
};

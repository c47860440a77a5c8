/** Chooses the engine's networks for a task's container. Pure. */
import { computeContainerMac } from '../../model/network/facts.js';
import type { NodeNetwork } from '../../proto/gen/swarm/v1/NodeNetwork.js';
import type { Task } from '../../proto/types.js';
import { DEFAULT_NETWORKING, type TaskNetworking } from '../engine/config/networking.js';
import { stripPrefixLength } from '../../lib/ip.js';
import { splitUpstreams } from './dns/upstreams.js';
import { getEngineNetworkName } from '../../host/network/device-names.js';

const PREDEFINED_NETWORKS = new Set(['host', 'none', 'bridge']);

/** Returns the engine's own network that the task requests. Undefined if it requests none. */
function findPredefinedNetwork({ spec }: Task): string | undefined {
  return spec.networks.find(({ target }) => PREDEFINED_NETWORKS.has(target))?.target;
}

/**
 * Returns the cluster's networks that the task's container must join, by id. A container in the host's network, or
 * without a network, cannot join others.
 */
export function listTaskAttachments(task: Task): Task['networks'] {
  const predefined = findPredefinedNetwork(task);
  return predefined === 'host' || predefined === 'none' ? [] : task.networks;
}

/** Returns the IPv4 addresses that the task's container must have. */
export const listTaskAddresses = (task: Task): string[] =>
  listTaskAttachments(task)
    .flatMap(({ addresses }) => addresses.map(stripPrefixLength))
    .filter((address) => !address.includes(':'));

/**
 * Returns the network mode, endpoints and name servers of the task's container. `networks` are the networks of the
 * task's attachments, in the same order. `maskedNames` are for the ingress network.
 */
export function buildTaskNetworking(
  task: Task,
  networks: readonly NodeNetwork[],
  maskedNames: readonly string[] = [],
): TaskNetworking {
  const predefined = findPredefinedNetwork(task);
  const attachments = listTaskAttachments(task);
  if (attachments.length === 0)
    return predefined === undefined ? DEFAULT_NETWORKING : { ...DEFAULT_NETWORKING, mode: predefined };
  const endpoints = attachments.flatMap(({ addresses, driver_opts: options }, i) => {
    const network = networks[i];
    if (!network) return [];
    const ipAddresses = addresses.map(stripPrefixLength);
    const ipv4 = ipAddresses.find((address) => !address.includes(':'));
    const mac = ipv4 === undefined ? '' : computeContainerMac(ipv4);
    const endpoint = { addresses: ipAddresses, mac, options, ...(network.ingress && { maskedNames }) };
    return [{ network: getEngineNetworkName(network), endpoint }];
  });
  /**
   * The agent's DNS server listens at the gateway of the first network, and is the container's first name server. If
   * the task configures name servers that only the container can reach, they are listed after it.
   */
  const gateway = networks[0]?.ipam.find(({ subnet }) => !subnet.includes(':'))?.gateway;
  const { byEngine: containerOnlyNameservers } = splitUpstreams(
    task.spec.container_spec.dns_config?.nameservers ?? [],
    networks,
  );
  const isAlsoInIngress = predefined === undefined && networks.findIndex(({ ingress }) => ingress) > 0;
  const peerAddress = isAlsoInIngress ? listTaskAddresses(task)[0] : undefined;
  return {
    mode: predefined ?? endpoints[0]?.network ?? '',
    endpoints,
    nameservers: gateway === undefined ? [] : [gateway, ...containerOnlyNameservers],
    ...(predefined === undefined && networks.every(({ internal }) => internal) && { isInternal: true }),
    ...(peerAddress !== undefined && { peerAddress }),
  };
}

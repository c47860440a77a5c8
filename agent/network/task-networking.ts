/** Chooses the engine's networks for a task's container. Pure. */
import { macOf } from '../../model/network/facts.js';
import type { NodeNetwork } from '../../proto/gen/swarm/v1/NodeNetwork.js';
import type { Task } from '../../proto/types.js';
import { DEFAULT_NETWORKING, type TaskNetworking } from '../engine/config/networking.js';
import { addressPart } from '../../lib/ip.js';
import { divide } from './dns/upstreams.js';
import { engineNameOf } from '../../host/network/names-of-devices.js';

const PREDEFINED = new Set(['host', 'none', 'bridge']);

/** Returns the engine's own network that the task requests. Undefined if it requests none. */
function predefinedOf({ spec }: Task): string | undefined {
  return spec.networks.find(({ target }) => PREDEFINED.has(target))?.target;
}

/**
 * Returns the cluster's networks that the task's container must join, by id. A container in the host's network, or
 * without a network, cannot join others.
 */
export function attachmentsOf(task: Task): Task['networks'] {
  const predefined = predefinedOf(task);
  return predefined === 'host' || predefined === 'none' ? [] : task.networks;
}

/** Returns the IPv4 addresses that the task's container must have. */
export const addressesOf = (task: Task): string[] =>
  attachmentsOf(task)
    .flatMap(({ addresses }) => addresses.map(addressPart))
    .filter((address) => !address.includes(':'));

/** `networks` are the networks of the task's attachments, in the same order. */
export function networkingOf(task: Task, networks: readonly NodeNetwork[]): TaskNetworking {
  const predefined = predefinedOf(task);
  const attachments = attachmentsOf(task);
  if (attachments.length === 0)
    return predefined === undefined ? DEFAULT_NETWORKING : { ...DEFAULT_NETWORKING, mode: predefined };
  const endpoints = attachments.flatMap(({ addresses, driver_opts: options }, i) => {
    const network = networks[i];
    if (!network) return [];
    const plain = addresses.map(addressPart);
    const ipv4 = plain.find((address) => !address.includes(':'));
    const mac = ipv4 === undefined ? '' : macOf(ipv4);
    return [{ network: engineNameOf(network), endpoint: { addresses: plain, mac, options } }];
  });
  const gateway = networks[0]?.ipam.find(({ subnet }) => !subnet.includes(':'))?.gateway;
  const { byEngine } = divide(task.spec.container_spec.dns_config?.nameservers ?? [], networks);
  return {
    mode: predefined ?? endpoints[0]?.network ?? '',
    endpoints,
    nameservers: gateway === undefined ? [] : [gateway, ...byEngine],
  };
}

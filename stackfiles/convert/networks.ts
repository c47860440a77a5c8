/**
 * Converts the networks of a stack file (the Compose `project`), and its services' attachments to them, to the
 * cluster's specifications, as docker/cli does in cli/compose/convert. A "key" is the name of a network or service in
 * the file, without the stack's prefix.
 */
import type { NetworkAttachmentConfigInput } from '../../proto/gen/swarm/v1/NetworkAttachmentConfig.js';
import type { NetworkSpecInput } from '../../proto/gen/swarm/v1/NetworkSpec.js';
import { isEngineNetwork } from '../engine-networks.js';
import { STACK_LABEL } from '../../model/labels.js';
import { getNetworkOwnerKey, type NetworkConfig } from '../schema/networks.js';
import type { Project } from '../project.js';
import { compareText } from '../schema/read.js';
import type { ServiceConfig } from '../schema/service.js';
import type { StackNetwork } from '../stack-specs.js';

/** The network of services that do not name any. */
export const DEFAULT_NETWORK = 'default';

/** Returns the keys of the networks that a service joins. */
export function listNetworkKeys({ networks = {}, network_mode }: ServiceConfig): string[] {
  const keys = Object.keys(networks);
  return keys.length > 0 || network_mode !== undefined ? keys : [DEFAULT_NETWORK];
}

/**
 * Returns "host" or "none" if the service's tasks are in that network of their node. The routing mesh cannot reach
 * ports there.
 */
export function findHostOrNoneNetwork(service: ServiceConfig, { networks }: Project): string | undefined {
  const external = listNetworkKeys(service).map((key) => networks[key]?.external && (networks[key].name ?? key));
  return [service.network_mode, ...external].find((name) => name === 'host' || name === 'none');
}

/** Returns the networks that services use, sorted by name. Like Docker, a stack does not create unused ones. */
export function convertNetworks(project: Project, stack: string): StackNetwork[] {
  const used = new Set(Object.values(project.services).flatMap(listNetworkKeys));
  return [...used]
    .map((key) => ({
      key,
      network: project.networks[key],
      name: getClusterNetworkName(project.networks[key], key, stack),
    }))
    .filter(({ network, name }) => !(network?.external && isEngineNetwork(name)))
    .map(({ key, network = {}, name }): StackNetwork => {
      const external = network.external === true;
      return { key, name, external, spec: external ? { name } : toNetworkSpec(network, name, stack) };
    })
    .sort((a, b) => compareText(a.name, b.name));
}

/** Returns the name that the network has in the cluster. */
export function getClusterNetworkName(network: NetworkConfig | undefined, key: string, stack: string): string {
  return network?.name ?? `${stack}_${key}`;
}

function toNetworkSpec(network: NetworkConfig, name: string, stack: string): NetworkSpecInput {
  const { driver = 'overlay', driver_opts = {}, ipam } = network;
  // IPv6 subnets are ignored without `enable_ipv6`, as in Compose, so that one variable can turn IPv6 off.
  const configs = (ipam?.config ?? []).filter(({ subnet }) => network.enable_ipv6 || !subnet?.includes(':'));
  return {
    name,
    labels: { ...network.labels, [STACK_LABEL]: stack },
    driver_config: { name: driver === 'bridge' ? 'overlay' : driver, options: driver_opts },
    ipv6_enabled: network.enable_ipv6 ?? false,
    internal: network.internal ?? false,
    attachable: network.attachable ?? false,
    ipam: ipam ? { driver: ipam.driver === undefined ? null : { name: ipam.driver }, configs } : null,
  };
}

/** Names by which other services can reach a service. */
export interface ServiceNames {
  key: string;
  extraAliases: readonly string[] | undefined;
}

/**
 * Returns the service's network attachments, sorted by name. `target` is a name here, which the deploy later replaces
 * by an id. A service that shares another service's network namespace has no attachments. The service's key is an alias
 * in each network, except in the engine's built-in networks. In networks that the stack creates, the service also gets
 * its `extraAliases`.
 */
export function convertAttachments(
  service: ServiceConfig,
  { key, extraAliases = [] }: ServiceNames,
  project: Project,
  stack: string,
): NetworkAttachmentConfigInput[] {
  const { network_mode, networks = {} } = service;
  if (getNetworkOwnerKey(service) !== undefined) return [];
  if (network_mode !== undefined) return [{ target: network_mode }];
  return listNetworkKeys(service)
    .map((network) => {
      const { aliases = [], driver_opts = {} } = networks[network] ?? {};
      const target = getClusterNetworkName(project.networks[network], network, stack);
      const additional = project.networks[network]?.external ? [] : extraAliases;
      return { target, aliases: isEngineNetwork(target) ? aliases : [...aliases, key, ...additional], driver_opts };
    })
    .sort((a, b) => compareText(a.target, b.target));
}

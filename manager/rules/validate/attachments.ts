/** Validates the network attachments of a service's tasks. */
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { isEngineNetwork, usesMesh } from '../../../model/network/needs.js';
import { suggestName } from '../../../lib/suggestion.js';
import { isValidAlias } from '../../../model/service/names-and-paths.js';
import type { ServiceSpec } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { checkCount, fieldError, specError } from './errors.js';

/** Checks the specification alone, without looking at the cluster's stored networks. */
export function checkNetworkAttachments(spec: ServiceSpec): void {
  const { networks } = spec.task_template;
  checkCount('networks of the service', networks, limits.service_networks_max);
  for (const { target, aliases } of networks) {
    if (target === '') throw fieldError('network', target, 'the name or id of a network');
    checkCount(`aliases in network ${target}`, aliases, limits.network_aliases_max);
    for (const alias of aliases)
      if (!isValidAlias(alias))
        throw fieldError(
          'network alias',
          alias,
          'a name as in DNS: letters, digits, "-" and "_", in parts of 63 at most',
        );
    if (aliases.length > 0 && isEngineNetwork(target))
      throw specError(`network-scoped alias is supported only for networks of the swarm, not for ${target}`);
  }
  checkDistinct(networks.map(({ target }) => target));
  const exclusiveNetwork = findHostOrNoneNetwork(spec);
  if (exclusiveNetwork === undefined) return;
  if (networks.length > 1) throw specError(`a task in the network ${exclusiveNetwork} can be in no other network`);
  // Docker accepts this, and then every task fails, because a container in the host's network cannot also be connected
  // to the ingress network.
  if (usesMesh(spec))
    throw specError(
      `EndpointSpec: port published with ingress mode can't be used with the network ${exclusiveNetwork}: use mode=host`,
    );
}

/** Returns "host" or "none" if the tasks are attached to that built-in network of their node. */
export const findHostOrNoneNetwork = ({ task_template: { networks } }: ServiceSpec): string | undefined =>
  networks.find(({ target }) => target === 'host' || target === 'none')?.target;

function checkDistinct(targets: readonly string[], getName = (target: string): string => target): void {
  const duplicate = targets.find((target, index) => targets.indexOf(target) !== index);
  if (duplicate !== undefined) throw specError(`network ${getName(duplicate)} is given twice`);
}

/**
 * Replaces the names of stored networks by their ids, so that a later network with the same name does not take their
 * place. Other names stay as they are.
 */
export function withNetworkIds(view: StoreView, spec: ServiceSpec): ServiceSpec {
  const { networks } = spec.task_template;
  const resolved = networks.map((network) => {
    if (isEngineNetwork(network.target) || view.networks.get(network.target)) return network;
    const id = view.networks.byName(network.target)?.id;
    return id === undefined ? network : { ...network, target: id };
  });
  if (resolved.every((network, index) => network === networks[index])) return spec;
  return { ...spec, task_template: { ...spec.task_template, networks: resolved } };
}

/**
 * Throws NETWORK_UNKNOWN unless every target is a stored network, and INVALID_SPEC for a network that services may not
 * join.
 */
export function checkNetworksExist(view: StoreView, spec: ServiceSpec): void {
  const targets = spec.task_template.networks.map(({ target }) => target).filter((target) => !isEngineNetwork(target));
  for (const target of targets) {
    if (view.networks.get(target)?.pending_delete === false) continue;
    const otherNames = [...view.networks.values()].filter(({ id }) => id !== target).map(({ spec }) => spec.name);
    throw swarmError('NETWORK_UNKNOWN', { ref: target }, { suggestion: suggestName(target, otherNames) });
  }
  checkAttachable(view, spec);
}

/** Checks a specification whose networks may not be stored yet. */
export function checkAttachable(view: StoreView, spec: ServiceSpec): void {
  const targets = spec.task_template.networks.map(({ target }) => target);
  const getName = (target: string): string => view.networks.get(target)?.spec.name ?? target;
  checkDistinct(targets, getName);
  const ingress = targets.find((target) => view.networks.get(target)?.spec.ingress);
  if (ingress !== undefined)
    throw specError(`Service cannot be explicitly attached to the ingress network "${getName(ingress)}"`);
}

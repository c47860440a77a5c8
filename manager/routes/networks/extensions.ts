/**
 * Creates extensions: networks that add their addresses to those of the ingress network when it runs out (`swarm
 * network grow`).
 */
import { swarmError } from '../../../lib/errors.js';
import { NETWORK_OPTIONS } from '../../../model/network/options.js';
import { getAddressPools } from '../../../model/network/pools.js';
import type { Network } from '../../../proto/types.js';
import { getAllocatedClaim, getRequestedClaim } from '../../rules/networks/network-state.js';
import { listHostAddresses } from '../../rules/networks/node-addresses.js';
import { findIngressSubnet } from '../../rules/networks/subnets.js';
import { findIngress } from '../../store/references.js';
import type { StoreView } from '../../store/types.js';

/**
 * Returns the requested network with its own name and subnets, and all other settings of the ingress network. So a task
 * gets the same encryption, MTU and address families wherever its address is. Throws NOT_FOUND.
 */
export function toExtension(view: StoreView, requested: Network): Network {
  const ingress = findIngress(view.networks.values());
  if (!ingress || ingress.pending_delete) throw swarmError('NOT_FOUND', { kind: 'network', ref: 'ingress' });
  const { [NETWORK_OPTIONS.vxlanId]: _, ...options } = ingress.spec.driver_config?.options ?? {};
  const { name, ipam } = requested.spec;
  return {
    ...requested,
    spec: { ...ingress.spec, name, ipam, extension: true, driver_config: { name: 'overlay', options } },
  };
}

/**
 * Throws NO_SUBNET_LEFT if the extension requests no IPv4 subnet, and the cluster's address pools have none left for
 * it. A "claim" is the subnets and VXLAN id that a network requests or was given.
 */
export function checkSubnetLeft(view: StoreView, extension: Network): void {
  if (getRequestedClaim(extension).subnets.some(({ family }) => family === 4)) return;
  const taken = [...view.networks.values()].flatMap((network) => getAllocatedClaim(network).subnets);
  const hosts = [...view.nodes.values()].flatMap(listHostAddresses);
  if (findIngressSubnet(view.cluster(), { taken: [...taken, ...hosts], routed: [] })) return;
  throw swarmError('NO_SUBNET_LEFT', { pools: getAddressPools(view.cluster()).pools.join(', ') });
}

/** Extensions: networks that add their addresses to those of the ingress network. */
import { swarmError } from '../../../lib/errors.js';
import { someOf } from '../../../lib/some-of.js';
import { EXTENSIONS_LEVEL } from '../../../model/features/table.js';
import { NETWORK_OPTIONS } from '../../../model/network/options.js';
import { poolsOf } from '../../../model/network/pools.js';
import type { Network } from '../../../proto/types.js';
import { takenBy, requestedBy } from '../../rules/networks/network-state.js';
import { hostAddressesOf } from '../../rules/networks/node-addresses.js';
import { ingressSubnet } from '../../rules/networks/subnets.js';
import { nameOf, nodeLevel } from '../../rules/objects/levels.js';
import { ingressOf } from '../../store/references.js';
import type { StoreView } from '../../store/types.js';

const NAMED_MOST = 10;

/**
 * Returns the requested network with its own name and subnets, and all other settings of the ingress network. So a task
 * gets the same encryption, MTU and address families wherever its address is. Throws NOT_FOUND, NODES_TOO_OLD.
 */
export function asExtension(view: StoreView, wanted: Network): Network {
  const ingress = ingressOf(view.networks.values());
  if (!ingress || ingress.pending_delete) throw swarmError('NOT_FOUND', { kind: 'network', ref: 'ingress' });
  // A node without a description has just joined, and has not reported its feature level yet.
  const old = [...view.nodes.values()].filter((node) => node.description && nodeLevel(node) < EXTENSIONS_LEVEL);
  if (old.length > 0) throw swarmError('NODES_TOO_OLD', { nodes: someOf(old.map(nameOf).sort(), NAMED_MOST) });
  const { [NETWORK_OPTIONS.vxlanId]: _, ...options } = ingress.spec.driver_config?.options ?? {};
  const { name, ipam } = wanted.spec;
  return {
    ...wanted,
    spec: { ...ingress.spec, name, ipam, extension: true, driver_config: { name: 'overlay', options } },
  };
}

/** Throws NO_SUBNET_LEFT if the extension has no subnet, and the cluster's pools have none for it. */
export function checkSubnetLeft(view: StoreView, extension: Network): void {
  if (requestedBy(extension).subnets.some(({ family }) => family === 4)) return;
  const taken = [...view.networks.values()].flatMap((network) => takenBy(network).subnets);
  const hosts = [...view.nodes.values()].flatMap(hostAddressesOf);
  if (ingressSubnet(view.cluster(), { taken: [...taken, ...hosts], routed: [] })) return;
  throw swarmError('NO_SUBNET_LEFT', { pools: poolsOf(view.cluster()).pools.join(', ') });
}

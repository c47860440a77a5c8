/**
 * Computes the nftables entries for the ports that swarmd keeps for itself on its node, even if a service publishes
 * them.
 */
import { listensOnWorkers } from '../../model/node/listeners.js';
import type { OwnListener } from '../../proto/gen/swarm/v1/OwnListener.js';
import { entry, type Part } from './program.js';

/** `managerPort` is undefined on a worker. */
export function ownPortsPart(managerPort: number | undefined, listeners: readonly OwnListener[]): Part {
  const keys =
    managerPort === undefined
      ? listeners.filter(listensOnWorkers).map(keyOf)
      : [entry.element('own_ports', managerPort), ...listeners.map(keyOf)];
  return new Map(keys.map((key) => [key, '']));
}

function keyOf({ address, port }: OwnListener): string {
  if (address === '') return entry.element('own_ports', port);
  return entry.element(address.includes(':') ? 'own_ports_at6' : 'own_ports_at', address, port);
}

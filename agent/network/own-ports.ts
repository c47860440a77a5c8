/**
 * Computes the nftables entries for the ports that swarmd keeps for itself on its node, even if a service publishes
 * them.
 */
import { listensOnWorkers } from '../../model/node/listeners.js';
import type { OwnListener } from '../../proto/gen/swarm/v1/OwnListener.js';
import { entryKey, type KernelEntries } from './kernel-entries.js';

/**
 * `managerPort` is the port on which a manager accepts other nodes; it is undefined on a worker. `listeners` are
 * swarmd's other ports, where the address "" means all addresses. Returns a map from each nftables element to its
 * value. These elements belong to plain nftables sets and have no value, so each value is "".
 */
export function computeOwnPortEntries(
  managerPort: number | undefined,
  listeners: readonly OwnListener[],
): KernelEntries {
  const own =
    managerPort === undefined ? listeners.filter(listensOnWorkers) : [{ address: '', port: managerPort }, ...listeners];
  const keys = own.map(({ address, port }) => getListenerEntryKey(address, 'tcp', port));
  return new Map(keys.map((key) => [key, '']));
}

/**
 * Returns the listener's element in one of three nftables sets: `own_ports` has ports on all addresses, and
 * `own_ports_at` and `own_ports_at6` have those at one IPv4 or IPv6 address.
 */
export function getListenerEntryKey(address: string, protocol: string, port: number): string {
  if (address === '') return entryKey.element('own_ports', protocol, port);
  return entryKey.element(address.includes(':') ? 'own_ports_at6' : 'own_ports_at', address, protocol, port);
}

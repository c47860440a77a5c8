/**
 * Flushes outdated MAC addresses from the neighbour (ARP) caches of this node's containers.
 *
 * A task's MAC address is derived from its IP address. Engines from 28 on give a standalone container (`docker run`) a
 * random MAC address, and announce it only on their own node. A container that has talked to the previous owner of the
 * IP address would send to the old MAC address for up to half a minute.
 */
import type { NetworkEndpoint } from '../../proto/gen/swarm/v1/NetworkEndpoint.js';
import { computeContainerMac } from '../../model/network/facts.js';
import { stripPrefixLength } from '../../lib/ip.js';
import type { CommandRunner } from './commands.js';

/**
 * Flushes the addresses in its arguments in each network namespace of the engine's containers. Errors are ignored,
 * because the namespace of a container that has just exited may be missing.
 */
const FLUSH_SCRIPT = `
for namespace in /run/docker/netns/*; do
  for address; do nsenter --net="$namespace" ip neighbour flush to "$address"; done
done 2>/dev/null
exit 0`;

/**
 * Returns the IP addresses of the endpoints (containers in a network) whose MAC address is not derived from their first
 * IP address. Endpoints without a MAC address, or whose first address is IPv6, are skipped.
 */
export function listAddressesWithRandomMac(endpoints: Iterable<NetworkEndpoint | undefined>): string[] {
  return [...endpoints].flatMap((endpoint) => {
    const [first = ''] = endpoint?.addresses ?? [];
    if (!endpoint || endpoint.mac === '' || first.includes(':') || endpoint.mac === computeContainerMac(first))
      return [];
    return endpoint.addresses.map(stripPrefixLength);
  });
}

/** Makes all containers of this node resolve the MAC addresses of these IP addresses again. */
export async function flushContainerNeighbours(commands: CommandRunner, addresses: readonly string[]): Promise<void> {
  if (addresses.length > 0) await commands.run(['sh', '-c', FLUSH_SCRIPT, 'sh', ...addresses]);
}

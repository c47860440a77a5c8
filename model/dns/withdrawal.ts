/**
 * The leader publishes the nodes' addresses in DNS zones. A node that leaves on purpose (e.g. for a reboot) should stop
 * only when DNS no longer sends visitors to it. This file decides when that is.
 */
import { parseTime, type Millis } from '../../lib/clock.js';
import { formatWait } from '../../lib/format.js';
import type { DnsZone, Node } from '../../proto/types.js';
import { listPublicAddresses, computeAddressHealth } from './addresses.js';

interface DnsStoreView {
  nodes: { values(): Iterable<Node> };
  dnsZones: { values(): Iterable<DnsZone> };
}

/**
 * Returns why the node must not stop yet, or undefined if it may. The node need not wait for an address that stays
 * published: one that a working node shares, or the last address, which stays if no address works. `cached_until` is
 * when resolvers will have forgotten a removed address, or "" while the DNS provider may still have it.
 */
export function describeDnsWait(view: DnsStoreView, node: Node, now: Millis): string | undefined {
  const zones = [...view.dnsZones.values()].filter(({ status }) => status.addresses.length > 0);
  if (zones.length === 0) return undefined;
  const addressHealth = computeAddressHealth(view.nodes.values());
  const leavingAddresses = listPublicAddresses(node).filter((address) => addressHealth.get(address) !== 'working');
  const hasWorkingAddress = [...addressHealth.values()].includes('working');
  for (const { spec, status } of zones) {
    for (const { address, is_published, cached_until } of status.addresses) {
      if (!leavingAddresses.includes(address) || (is_published && !hasWorkingAddress)) continue;
      if (cached_until === '')
        return `its address is still in the zone ${spec.name}${status.failure && `: ${status.failure}`}`;
      const remainingMs = parseTime(cached_until) - now;
      if (remainingMs > 0) return `resolvers may have its address for ${formatWait(remainingMs)} more`;
    }
  }
  return undefined;
}

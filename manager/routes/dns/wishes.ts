/** What the store wants of a zone. Pure. */
import { isInZone, mayUseZone, zoneOf } from '../../../model/dns/names.js';
import { servedRoutes } from '../../../model/route/hosts.js';
import type { DnsZone } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';

/**
 * - `wanted`: the name is to lead to the nodes.
 * - `forbidden`: the same, but only the role `deploy` says so.
 * - `unmanaged`: a route has it, but its records are not this zone's business.
 */
export type Wish = 'wanted' | 'forbidden' | 'unmanaged';

export function wishesOf(view: Pick<StoreView, 'services' | 'dnsZones'>, zone: DnsZone): Map<string, Wish> {
  const { name, keeps, names } = zone.spec;
  const zones = [...view.dnsZones.values()].filter(({ spec }) => isInZone(spec.name, name));
  const isOwn = (host: string): boolean => zoneOf(host, zones)?.id === zone.id;
  const wishes = new Map<string, Wish>();
  for (const service of view.services.values())
    for (const { host } of servedRoutes(service)) {
      if (wishes.has(host) || !isInZone(host, name)) continue;
      if (keeps !== 'routes' || !isOwn(host)) wishes.set(host, 'unmanaged');
      else wishes.set(host, mayUseZone(host, zone, view.services) ? 'wanted' : 'forbidden');
    }
  for (const host of names) wishes.set(host, isOwn(host) ? 'wanted' : 'unmanaged');
  return wishes;
}

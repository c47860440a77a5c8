/** Computes the desired state of each name in a DNS zone, from the routes and the zone's settings. Pure. */
import { isInZone, mayUseZone, zoneOf } from '../../../model/dns/names.js';
import { servedRoutes } from '../../../model/route/hosts.js';
import type { DnsZone } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';

/**
 * - `wanted`: the name should lead to the nodes.
 * - `forbidden`: a route asks for the name, but it was set by the role `deploy`, which may not use this name.
 * - `unmanaged`: a route has the name, but this zone does not manage its records.
 */
export type DesiredState = 'wanted' | 'forbidden' | 'unmanaged';

export function desiredStatesOf(
  view: Pick<StoreView, 'services' | 'dnsZones'>,
  zone: DnsZone,
): Map<string, DesiredState> {
  const { name, keeps, names } = zone.spec;
  const zones = [...view.dnsZones.values()].filter(({ spec }) => isInZone(spec.name, name));
  const isOwn = (host: string): boolean => zoneOf(host, zones)?.id === zone.id;
  const desiredStates = new Map<string, DesiredState>();
  for (const service of view.services.values())
    for (const { host } of servedRoutes(service)) {
      if (desiredStates.has(host) || !isInZone(host, name)) continue;
      if (keeps !== 'routes' || !isOwn(host)) desiredStates.set(host, 'unmanaged');
      else desiredStates.set(host, mayUseZone(host, zone, view.services) ? 'wanted' : 'forbidden');
    }
  for (const host of names) desiredStates.set(host, isOwn(host) ? 'wanted' : 'unmanaged');
  return desiredStates;
}

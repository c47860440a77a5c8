/**
 * Computes the desired state of each DNS name in a DNS zone that the cluster manages, from the services' HTTP routes
 * and the zone's settings. The cluster maintains records for the `names` that the zone lists. If the zone's setting
 * `keeps` is 'routes', it also maintains records for the host names of routes. Pure.
 */
import { isInZone, mayUseDnsZone, findDnsZone } from '../../../model/dns/names.js';
import { getServedRoutes } from '../../../model/route/hosts.js';
import type { DnsZone } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';

/**
 * - `wanted`: the name should resolve to the nodes.
 * - `forbidden`: a route asks for the name, but only users with the restricted role `deploy` have set such a route, and
 *   the zone does not allow them this name.
 * - `unmanaged`: a route has the name, but this zone does not manage its records.
 */
export type DesiredNameState = 'wanted' | 'forbidden' | 'unmanaged';

export function computeDesiredNameStates(
  view: Pick<StoreView, 'services' | 'dnsZones'>,
  zone: DnsZone,
): Map<string, DesiredNameState> {
  const { name: zoneName, keeps: managedNameKind, names: listedNames } = zone.spec;
  /** This zone and the zones nested in it. A DNS name belongs to the most specific one. */
  const zones = [...view.dnsZones.values()].filter(({ spec }) => isInZone(spec.name, zoneName));
  const belongsToZone = (host: string): boolean => findDnsZone(host, zones)?.id === zone.id;
  const desiredStates = new Map<string, DesiredNameState>();
  for (const service of view.services.values())
    for (const { host } of getServedRoutes(service)) {
      if (desiredStates.has(host) || !isInZone(host, zoneName)) continue;
      if (managedNameKind !== 'routes' || !belongsToZone(host)) desiredStates.set(host, 'unmanaged');
      else desiredStates.set(host, mayUseDnsZone(host, zone, view.services) ? 'wanted' : 'forbidden');
    }
  for (const host of listedNames) desiredStates.set(host, belongsToZone(host) ? 'wanted' : 'unmanaged');
  return desiredStates;
}

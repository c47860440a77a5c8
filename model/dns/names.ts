/** Which names belong to a zone, and who may have them. */
import type { DnsZone, Service } from '../../proto/types.js';
import { approvedHosts } from '../access/unapproved-hosts.js';
import { wildcardOf } from '../route/hosts.js';

interface Services {
  byRouteHost(host: string): Iterable<Service>;
}

export const isInZone = (name: string, zone: string): boolean => name === zone || name.endsWith(`.${zone}`);

/** Returns the closest zone that contains the name. */
export const zoneOf = (name: string, zones: Iterable<DnsZone>): DnsZone | undefined =>
  [...zones].filter(({ spec }) => isInZone(name, spec.name)).sort((a, b) => b.spec.name.length - a.spec.name.length)[0];

/** Whether the leader takes the addresses of dead nodes out of this name. */
export const isKept = (name: string, zones: Iterable<DnsZone>): boolean =>
  zoneOf(name, zones)?.status.names.some((one) => one.name === name && one.state === 'kept') ?? false;

/**
 * Whether the credential may be used for the host of a route. The role `deploy` can write any route, so its word is not
 * enough: it could have mail.example.com. A name that the swarm has stays its own, whoever deploys next.
 */
export const mayUseZone = (host: string, zone: DnsZone, services: Services): boolean =>
  [host, wildcardOf(host)].some((pattern) => zone.spec.deploy_names.includes(pattern)) ||
  [...services.byRouteHost(host)].some((service) => approvedHosts(service).includes(host)) ||
  isKept(host, [zone]);

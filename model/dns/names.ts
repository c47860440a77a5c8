/**
 * Decides which DNS zone a DNS name belongs to, and for which DNS names the cluster may write records at the DNS
 * provider.
 */
import type { DnsZone, Service } from '../../proto/types.js';
import { listApprovedHosts } from '../access/unapproved-hosts.js';
import { toWildcardHost } from '../route/hosts.js';

interface ServiceLookup {
  byRouteHost(host: string): Iterable<Service>;
}

export const isInZone = (name: string, zone: string): boolean => name === zone || name.endsWith(`.${zone}`);

/** Returns the most specific zone that contains the name. */
export const findDnsZone = (name: string, zones: Iterable<DnsZone>): DnsZone | undefined =>
  [...zones].filter(({ spec }) => isInZone(name, spec.name)).sort((a, b) => b.spec.name.length - a.spec.name.length)[0];

/**
 * Whether the leader manages the name's records (the state "kept"), and so removes the addresses of dead nodes from
 * them.
 */
export const isManagedDnsName = (name: string, zones: Iterable<DnsZone>): boolean =>
  findDnsZone(name, zones)?.status.names.some((entry) => entry.name === name && entry.state === 'kept') ?? false;

/**
 * Whether the cluster may use the zone's provider credential for the host name of an HTTP route. An administrator must
 * have allowed the host name, in the zone's `deploy_names` or by approving the route. A route alone is not enough,
 * because a user with the limited role `deploy` can write any route, even for mail.example.com. A name that the cluster
 * already manages stays allowed, whoever deploys next.
 */
export const mayUseDnsZone = (host: string, zone: DnsZone, services: ServiceLookup): boolean =>
  [host, toWildcardHost(host)].some((pattern) => zone.spec.deploy_names.includes(pattern)) ||
  [...services.byRouteHost(host)].some((service) => listApprovedHosts(service).includes(host)) ||
  isManagedDnsName(host, [zone]);

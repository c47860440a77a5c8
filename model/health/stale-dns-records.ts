/** Formats the DNS record for an address, such as "A 10.0.0.1". */
import { formatShortList } from '../../lib/short-list.js';
import { parseIpAddress } from '../../lib/ip.js';
import type { Node, Route } from '../../proto/types.js';
import { listPublicAddresses } from '../dns/addresses.js';
import { isManagedDnsName } from '../dns/names.js';
import { getServedRoutes } from '../route/hosts.js';
import { runsProxy } from '../route/settings.js';
import type { HealthView } from './problem.js';

const formatRecord = (address: string): string => `${address.includes(':') ? 'AAAA' : 'A'} ${address}`;

/**
 * Returns advice on the public DNS records that still send visitors to the reverse proxy of a node that is down. The
 * user must remove these records by hand, so host names whose records the swarm manages are skipped. Each sentence ends
 * with a space.
 */
export function adviseOnStaleDnsRecords(node: Node, view: HealthView): string {
  if (!runsProxy(node)) return '';
  const routes = [...view.services.values()].flatMap(getServedRoutes);
  const [addressesByHost, unresolvedHosts] = [new Map<string, string[]>(), new Set<string>()];
  for (const { host, tls } of routes) {
    if (parseIpAddress(host) || isManagedDnsName(host, view.dnsZones.values())) continue;
    const resolved = findResolvedAddresses({ host, tls }, view);
    const nodeAddresses = resolved?.flatMap(({ address, node_id }) => (node_id === node.id ? address : []));
    if (!nodeAddresses) unresolvedHosts.add(host);
    else if (nodeAddresses.length > 0) addressesByHost.set(host, nodeAddresses);
  }
  const sentences = [...Map.groupBy(addressesByHost, ([, addresses]) => addresses.map(formatRecord).join(' and '))].map(
    ([records, hosts]) =>
      `DNS still sends visitors there: remove the record ${records} of ${formatShortList(hosts.map(([host]) => host).sort())}. `,
  );
  const records = listPublicAddresses(node).map(formatRecord).join(' or ');
  if (unresolvedHosts.size > 0 && records !== '')
    sentences.push(`If DNS has the record ${records} for ${formatShortList([...unresolvedHosts].sort())}, remove it. `);
  return sentences.join('');
}

/**
 * Returns the node addresses to which the host name resolves, or undefined if unknown. The leader looks up only the
 * host names for which it requests ACME certificates, so the result is stored with the certificate.
 */
function findResolvedAddresses({ host, tls }: Pick<Route, 'host' | 'tls'>, { certificates }: HealthView) {
  return tls === 'acme' && !host.startsWith('*.') ? certificates.byHost(host)?.node_addresses : undefined;
}

/** Formats the DNS record for an address, such as "A 10.0.0.1". */
import { groupBy } from '../../lib/group-by.js';
import { someOf } from '../../lib/some-of.js';
import { parseAddress } from '../../lib/ip.js';
import type { Node, Route } from '../../proto/types.js';
import { addressesOf } from '../dns/addresses.js';
import { isKept } from '../dns/names.js';
import { servedRoutes } from '../route/hosts.js';
import { runsProxy } from '../route/settings.js';
import type { HealthView } from './problem.js';

const recordOf = (address: string): string => `${address.includes(':') ? 'AAAA' : 'A'} ${address}`;

/**
 * Returns advice on the DNS records that still send visitors to a node that is down, and that the user must remove by
 * hand. Each sentence ends with a space.
 */
export function recordAdvice(node: Node, view: HealthView): string {
  if (!runsProxy(node)) return '';
  const routes = [...view.services.values()].flatMap(servedRoutes);
  const [seen, unknown] = [new Map<string, string[]>(), new Set<string>()];
  for (const { host, tls } of routes) {
    if (parseAddress(host) || isKept(host, view.dnsZones.values())) continue;
    const found = lookedUp({ host, tls }, view);
    const own = found?.flatMap(({ address, node_id }) => (node_id === node.id ? address : []));
    if (!own) unknown.add(host);
    else if (own.length > 0) seen.set(host, own);
  }
  const sentences = [...groupBy(seen, ([, addresses]) => addresses.map(recordOf).join(' and '))].map(
    ([records, hosts]) =>
      `DNS still sends visitors there: remove the record ${records} of ${someOf(hosts.map(([host]) => host).sort())}. `,
  );
  const records = addressesOf(node).map(recordOf).join(' or ');
  if (unknown.size > 0 && records !== '')
    sentences.push(`If DNS has the record ${records} for ${someOf([...unknown].sort())}, remove it. `);
  return sentences.join('');
}

/**
 * Returns the node addresses to which the host resolves, if known. The leader resolves only the names for which it
 * orders certificates.
 */
function lookedUp({ host, tls }: Pick<Route, 'host' | 'tls'>, { certificates }: HealthView) {
  return tls === 'acme' && !host.startsWith('*.') ? certificates.byHost(host)?.node_addresses : undefined;
}

/**
 * An ownership mark is a TXT record that says which A and AAAA records of a DNS name belong to a swarm, like the
 * registry records of Kubernetes' external-dns. The mark is changed in the same request to the DNS provider as those
 * records. It is stored under a separate, prefixed DNS name, so that it conflicts with no CNAME and no SPF record.
 */
import { buildTxtRecord, type DnsRecord } from './provider.js';

const PREFIX = '_swarm-ts.';
/** Replaces "*." in the mark of a wildcard name, since an asterisk is only valid at the start of a DNS name. */
const WILDCARD_PREFIX = '_swarm-ts-wildcard.';
const VALUE_PATTERN = /^swarm=(\S+) addresses=(\S*)$/;

export interface OwnershipMark {
  /** The DNS name whose addresses the mark lists. */
  name: string;
  /** The id of the cluster. */
  owner: string;
  addresses: string[];
  record: DnsRecord;
}

export const buildMarkRecord = (name: string, owner: string, addresses: readonly string[]): DnsRecord =>
  buildTxtRecord(
    name.startsWith('*.') ? WILDCARD_PREFIX + name.slice(2) : PREFIX + name,
    `swarm=${owner} addresses=${addresses.join(',')}`,
  );

export function parseMark(record: DnsRecord): OwnershipMark | undefined {
  const prefix = [PREFIX, WILDCARD_PREFIX].find((one) => record.name.startsWith(one));
  const [, owner, addresses = ''] = (prefix && record.type === 'TXT' && VALUE_PATTERN.exec(record.value)) || [];
  if (!prefix || owner === undefined) return undefined;
  const name = (prefix === PREFIX ? '' : '*.') + record.name.slice(prefix.length);
  return { name, owner, addresses: addresses.split(','), record };
}

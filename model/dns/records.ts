import type { DnsRecord } from '../../proto/gen/swarm/v1/DnsRecord.js';

/** Returns a key that identifies a DNS record. A DNS zone cannot have two records with the same key. */
export const toDnsRecordKey = ({ name, type, value }: DnsRecord): string => `${name} ${type} ${value}`;

export const isAddressRecord = ({ type }: DnsRecord): boolean => type === 'A' || type === 'AAAA';

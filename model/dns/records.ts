import type { DnsRecord } from '../../proto/gen/swarm/v1/DnsRecord.js';

/** Two records with the same key cannot both exist. */
export const toDnsRecordKey = ({ name, type, value }: DnsRecord): string => `${name} ${type} ${value}`;

export const isAddressRecord = ({ type }: DnsRecord): boolean => type === 'A' || type === 'AAAA';

/**
 * The interface through which managers edit DNS records at a DNS hosting provider. provider.suite.ts has the tests that
 * each provider must pass.
 */
import type { Millis } from '../../../lib/clock.js';
import { canonicalizeAddress } from '../../../lib/ip.js';
import type { DnsRecord } from '../../../proto/gen/swarm/v1/DnsRecord.js';
import type { DnsZoneSpec } from '../../../proto/types.js';

export type { DnsRecord };

export interface RecordChange {
  remove: readonly DnsRecord[];
  add: readonly DnsRecord[];
}

/** A client for one DNS zone. Both methods throw DnsFailure, or the reason of the signal. */
export interface DnsProvider {
  /** Returns all records of the types A, AAAA, CNAME, NS and TXT. */
  list(signal: AbortSignal): Promise<DnsRecord[]>;
  /**
   * Removes and then adds single values, atomically. Other values of the same name stay. It is idempotent: a record to
   * remove may be missing, and one to add may be there.
   */
  change(change: RecordChange, signal: AbortSignal): Promise<void>;
}

export type ProviderZone = Pick<DnsZoneSpec, 'name' | 'access'>;
export type DnsConnector = (zone: ProviderZone) => Promise<DnsProvider>;

/**
 * An error of a DNS provider. Users of every role can see its message, so it must not reveal the zone's server or
 * credential.
 */
export class DnsFailure extends Error {
  /** `denied`: the credential is not accepted. `refused`: this change is rejected, but others may be accepted. */
  readonly kind: 'denied' | 'refused' | 'unavailable';
  /** The provider has asked for no request within this time. */
  readonly retryAfter: Millis;

  constructor(kind: DnsFailure['kind'], message: string, retryAfter: Millis = 0) {
    super(message);
    this.kind = kind;
    this.retryAfter = retryAfter;
  }
}

/**
 * Every provider accepts a TTL of a minute. `proxied` is Cloudflare's option to send a name's traffic through its
 * proxy.
 */
export const buildTxtRecord = (name: string, value: string): DnsRecord => ({
  name,
  type: 'TXT',
  value,
  ttl: 60,
  proxied: false,
});

const normalizeName = (name: string): string => name.toLowerCase().replace(/\.$/, '');

/** Returns the record as the swarm writes it, or none if its type does not matter. */
export function normalizeRecord(record: DnsRecord): DnsRecord[] {
  const [name, type] = [normalizeName(record.name), record.type.toUpperCase()];
  if (type === 'A' || type === 'AAAA') return [{ ...record, name, type, value: canonicalizeAddress(record.value) }];
  if (type === 'CNAME' || type === 'NS') return [{ ...record, name, type, value: normalizeName(record.value) }];
  return type === 'TXT' ? [{ ...record, name, type }] : [];
}

/** Splits the value of a TXT record into strings of the length that DNS allows. The swarm writes only ASCII. */
export const splitTxtValue = (value: string): string[] => value.match(/.{1,255}/gs) ?? [''];

import { toDnsRecordKey } from '../../../../model/dns/records.js';
import { DnsFailure, type DnsProvider, type DnsRecord, type RecordChange } from '../provider.js';

/** Reads "shop.example.com A 192.0.2.1". */
export function record(text: string, more: Partial<DnsRecord> = {}): DnsRecord {
  const [name = '', type = '', ...value] = text.split(' ');
  return { name, type, value: value.join(' '), ttl: 60, proxied: false, ...more };
}

/** A zone in memory. */
export class FakeProvider implements DnsProvider {
  records: DnsRecord[] = [];
  /** Those that were made. */
  readonly changes: RecordChange[] = [];
  requests = 0;
  /** Every request fails with it. */
  failure: DnsFailure | undefined;
  /** The names whose changes are refused. */
  readonly locked = new Set<string>();

  list(): Promise<DnsRecord[]> {
    this.requests++;
    return this.failure ? Promise.reject(this.failure) : Promise.resolve([...this.records]);
  }
  change({ remove, add }: RecordChange): Promise<void> {
    this.requests++;
    if (this.failure) return Promise.reject(this.failure);
    if ([...remove, ...add].some(({ name }) => this.locked.has(name)))
      return Promise.reject(new DnsFailure('refused', 'the name is locked'));
    const gone = new Set([...remove, ...add].map(toDnsRecordKey));
    this.records = [...this.records.filter((one) => !gone.has(toDnsRecordKey(one))), ...add];
    this.changes.push({ remove, add });
    return Promise.resolve();
  }
  /** Returns the sorted values. */
  at(name: string): string[] {
    return this.records.flatMap((one) => (one.name === name ? [one.value] : [])).sort();
  }
}

/**
 * Groups the records of a DNS zone by DNS name, and splits them into this cluster's records and those of others.
 * Ownership is recorded in a "mark": a TXT record that lists the addresses that one cluster owns at a DNS name. Pure.
 */
import { isInZone } from '../../../model/dns/names.js';
import { isAddressRecord } from '../../../model/dns/records.js';
import { parseMark, type OwnershipMark } from './marks.js';
import type { DnsRecord } from './provider.js';

/** The records that decide how one DNS name resolves. */
export interface NameRecords {
  own: DnsRecord[];
  ownMarks: DnsRecord[];
  /** The addresses and the CNAME of others, and the marks of other swarms. */
  foreign: DnsRecord[];
  /**
   * The records of another owner's wildcard, which answers for this name as long as the name has no records of its own.
   * If this cluster added records, the wildcard would no longer apply.
   */
  hidden: DnsRecord[];
  /** This DNS name or a parent of it, if NS records delegate it to other name servers. Otherwise undefined. */
  delegation: string | undefined;
}

export class ZoneContents {
  readonly #zone: string;
  readonly #owner: string;
  readonly #records: Map<string, DnsRecord[]>;
  readonly #ownershipMarks: Map<string, OwnershipMark[]>;

  /** `owner`: the id of this cluster. */
  constructor(zone: string, owner: string, records: readonly DnsRecord[]) {
    this.#zone = zone;
    this.#owner = owner;
    this.#records = Map.groupBy(records, ({ name }) => name);
    this.#ownershipMarks = Map.groupBy(
      records.flatMap((record) => parseMark(record) ?? []),
      ({ name }) => name,
    );
  }

  /** Returns the names that have a mark of this cluster. */
  listMarkedNames(): string[] {
    return [...this.#ownershipMarks].flatMap(([name, marks]) =>
      marks.some(({ owner }) => owner === this.#owner) ? [name] : [],
    );
  }

  getNameRecords(name: string): NameRecords {
    const exact = this.#classifyRecords(name);
    const ancestors = name
      .split('.')
      .map((_, index, labels) => labels.slice(index).join('.'))
      .filter((item) => isInZone(item, this.#zone));
    const wildcard = ancestors.slice(1).find((parent) => this.#records.has(`*.${parent}`));
    const isCovered = wildcard !== undefined && exact.own.length + exact.foreign.length === 0;
    return {
      ...exact,
      hidden: isCovered ? this.#classifyRecords(`*.${wildcard}`).foreign.filter(({ type }) => type !== 'TXT') : [],
      delegation: ancestors.slice(0, -1).find((item) => this.#records.get(item)?.some(({ type }) => type === 'NS')),
    };
  }

  #classifyRecords(name: string): Pick<NameRecords, 'own' | 'ownMarks' | 'foreign'> {
    const marks = this.#ownershipMarks.get(name) ?? [];
    const ownMarks = marks.filter(({ owner }) => owner === this.#owner);
    const addressRecords = (this.#records.get(name) ?? []).filter(
      (item) => isAddressRecord(item) || item.type === 'CNAME',
    );
    const own = addressRecords.filter(({ value }) => ownMarks.some(({ addresses }) => addresses.includes(value)));
    const otherMarks = marks.filter((mark) => !ownMarks.includes(mark)).map(({ record }) => record);
    const foreign = [...addressRecords.filter((item) => !own.includes(item)), ...otherMarks];
    return { own, ownMarks: ownMarks.map(({ record }) => record), foreign };
  }
}

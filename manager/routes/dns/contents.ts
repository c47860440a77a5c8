/**
 * The records of a DNS zone by name, split into this cluster's and those of others. A mark is the TXT record that lists
 * the addresses that a swarm owns at a name (marks.ts). Pure.
 */
import { groupBy } from '../../../lib/group-by.js';
import { isInZone } from '../../../model/dns/names.js';
import { isAddressRecord } from '../../../model/dns/records.js';
import { markOf, type Mark } from './marks.js';
import type { DnsRecord } from './provider.js';

/** The records that decide where one name leads. */
export interface Holdings {
  own: DnsRecord[];
  ownMarks: DnsRecord[];
  /** The addresses and the CNAME of others, and the marks of other swarms. */
  foreign: DnsRecord[];
  /** The records of another owner's wildcard, which answers for the name as long as the name has no records. */
  hidden: DnsRecord[];
  /** The name, this one or a parent, that is delegated to other name servers. */
  delegation: string | undefined;
}

export class Contents {
  readonly #zone: string;
  readonly #owner: string;
  readonly #records: Map<string, DnsRecord[]>;
  readonly #marks: Map<string, Mark[]>;

  /** `owner`: the id of this cluster. */
  constructor(zone: string, owner: string, records: readonly DnsRecord[]) {
    this.#zone = zone;
    this.#owner = owner;
    this.#records = groupBy(records, ({ name }) => name);
    this.#marks = groupBy(
      records.flatMap((record) => markOf(record) ?? []),
      ({ name }) => name,
    );
  }

  /** Returns the names that have a mark of this cluster. */
  marked(): string[] {
    return [...this.#marks].flatMap(([name, marks]) =>
      marks.some(({ owner }) => owner === this.#owner) ? [name] : [],
    );
  }

  of(name: string): Holdings {
    const here = this.#at(name);
    const upwards = name
      .split('.')
      .map((_, index, labels) => labels.slice(index).join('.'))
      .filter((one) => isInZone(one, this.#zone));
    const wildcard = upwards.slice(1).find((parent) => this.#records.has(`*.${parent}`));
    const isCovered = wildcard !== undefined && here.own.length + here.foreign.length === 0;
    return {
      ...here,
      hidden: isCovered ? this.#at(`*.${wildcard}`).foreign.filter(({ type }) => type !== 'TXT') : [],
      delegation: upwards.slice(0, -1).find((one) => this.#records.get(one)?.some(({ type }) => type === 'NS')),
    };
  }

  #at(name: string): Pick<Holdings, 'own' | 'ownMarks' | 'foreign'> {
    const marks = this.#marks.get(name) ?? [];
    const ownMarks = marks.filter(({ owner }) => owner === this.#owner);
    const leading = (this.#records.get(name) ?? []).filter((one) => isAddressRecord(one) || one.type === 'CNAME');
    const own = leading.filter(({ value }) => ownMarks.some(({ addresses }) => addresses.includes(value)));
    const otherMarks = marks.filter((mark) => !ownMarks.includes(mark)).map(({ record }) => record);
    const foreign = [...leading.filter((one) => !own.includes(one)), ...otherMarks];
    return { own, ownMarks: ownMarks.map(({ record }) => record), foreign };
  }
}

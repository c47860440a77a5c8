/**
 * Plans the DNS records that point the host names of HTTP routes at the nodes' proxies: for each DNS name in a zone,
 * which records to remove and add at the provider. Pure.
 *
 * The swarm records which addresses it owns at a name in a TXT record, its ownership "mark". It replaces other people's
 * records only if a user has agreed to that (`zone.takeovers`). A name's desired state is:
 * - `wanted`: it should lead to the nodes.
 * - `forbidden`: only users with the restricted role `deploy` ask for it, and the zone does not allow them that name.
 * - `unmanaged`: the zone's setting `keeps`, which selects the names that the swarm maintains, leaves it out.
 */
import { parseTime, formatRfc3339, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { formatShortList } from '../../../lib/short-list.js';
import { listPublishedAddresses } from '../../../model/dns/addresses.js';
import { isAddressRecord, toDnsRecordKey } from '../../../model/dns/records.js';
import type { DnsName } from '../../../proto/gen/swarm/v1/DnsName.js';
import type { DnsZone } from '../../../proto/types.js';
import type { ZoneContents, NameRecords } from './contents.js';
import type { DesiredNameState } from './desired-states.js';
import { buildMarkRecord } from './marks.js';
import type { DnsRecord, RecordChange } from './provider.js';

export interface ZonePlanInput {
  zone: DnsZone;
  /** The id of the cluster. */
  owner: string;
  desiredStates: ReadonlyMap<string, DesiredNameState>;
  contents: ZoneContents;
  now: Millis;
}

export interface NamePlan extends RecordChange {
  name: string;
  /** The name's status after the change. Undefined: the swarm no longer manages the name. */
  outcome: DnsName | undefined;
}

const NO_CHANGE: RecordChange = { remove: [], add: [] };
const CLOUDFLARE_DEPTH_WARNING =
  "Cloudflare's free certificate covers only one level of subdomains, so HTTPS needs an advanced certificate there, or the proxy turned off";

/**
 * Returns the DNS names to plan. The caller handles only a limited number, so the names that the swarm owns come first,
 * and then the wanted ones. That way, a flood of other names cannot displace them.
 */
export function listNamesToPlan({ desiredStates, contents }: ZonePlanInput): string[] {
  const listNamesInState = (desired: DesiredNameState): string[] =>
    [...desiredStates.keys()].filter((name) => desiredStates.get(name) === desired).sort();
  return [
    ...new Set([...contents.listMarkedNames().sort(), ...listNamesInState('wanted'), ...listNamesInState('forbidden')]),
  ];
}

/**
 * Plans one DNS name. Its existing records are the swarm's `own`, other people's (`foreign`), or those of a foreign
 * wildcard that new records would hide (`hidden`). `delegation` is set if NS records hand the name to other name
 * servers. The outcome `kept` means that the swarm maintains the name.
 */
export function planName(input: ZonePlanInput, name: string): NamePlan {
  const { zone, desiredStates, contents } = input;
  const nameRecords = contents.getNameRecords(name);
  const desired = desiredStates.get(name);
  if (desired === undefined || desired === 'unmanaged') return planUnwanted(input, name, nameRecords, desired);
  const toPlan = (state: DnsName['state'], detail: string, change = NO_CHANGE): NamePlan => ({
    name,
    outcome: { name, state, detail, unused_since: '' },
    ...change,
  });
  if (nameRecords.delegation !== undefined)
    return toPlan('failed', `other name servers answer for ${nameRecords.delegation}`);
  const conflicting = [...nameRecords.foreign, ...nameRecords.hidden];
  const isTakenOver = zone.takeovers.some((item) => item.name === name && haveSameKeys(item.records, conflicting));
  const isOurs = nameRecords.own.length > 0 || (nameRecords.ownMarks.length > 0 && nameRecords.foreign.length === 0);
  if (!isTakenOver && !isOurs) {
    // Whoever has replaced all of our records has taken the name back.
    if (conflicting.length > 0)
      return toPlan('foreign', describeForeignRecords(conflicting, name), { remove: nameRecords.ownMarks, add: [] });
    if (desired === 'forbidden') return toPlan('forbidden', 'only the role deploy asks for it');
  }
  if (listPublishedAddresses(zone.status.addresses).length === 0) return toPlan('waiting', 'no proxy serves yet');
  const foreignRecordsNote =
    isTakenOver || nameRecords.foreign.length === 0
      ? ''
      : `it also has ${describeForeignRecords(nameRecords.foreign, name)}`;
  const certificateWarning =
    isProxied(zone, nameRecords) && getDepthInZone(zone, name) > 1 ? CLOUDFLARE_DEPTH_WARNING : '';
  return toPlan(
    'kept',
    [foreignRecordsNote, certificateWarning].filter(Boolean).join('; '),
    buildRecordChange(input, name, nameRecords, isTakenOver),
  );
}

/**
 * Plans a DNS name that no route uses, or that the swarm should not manage. The records of an unused name are removed
 * after `dns_unused_ms`.
 */
function planUnwanted(
  input: ZonePlanInput,
  name: string,
  nameRecords: NameRecords,
  desired: DesiredNameState | undefined,
): NamePlan {
  const { zone, now } = input;
  const release = (remove: DnsRecord[]): NamePlan => ({ name, outcome: undefined, remove, add: [] });
  // Only give up ownership, and leave the address records: a change of the zone's settings must not take a site
  // offline.
  if (desired === 'unmanaged' || zone.spec.keeps === 'nothing' || nameRecords.own.length === 0)
    return release(nameRecords.ownMarks);
  const unused_since = zone.status.names.find((item) => item.name === name)?.unused_since || formatRfc3339(now);
  if (now >= parseTime(unused_since) + limits.dns_unused_ms)
    return release([...nameRecords.own, ...nameRecords.ownMarks]);
  const outcome: DnsName = { name, state: 'unused', detail: 'no route has it, so its records go soon', unused_since };
  const change =
    listPublishedAddresses(zone.status.addresses).length > 0
      ? buildRecordChange(input, name, nameRecords, false)
      : NO_CHANGE;
  return { name, outcome, ...change };
}

/**
 * Whether the name's records should go through Cloudflare's proxy. A name that has records keeps what was chosen for
 * them at Cloudflare. A new name gets the zone's default.
 */
function isProxied(zone: DnsZone, { own, foreign, hidden }: NameRecords): boolean {
  const existing = [...own, ...foreign, ...hidden];
  return existing.length > 0 ? existing.some((item) => item.proxied) : zone.spec.proxied;
}

const getDepthInZone = (zone: DnsZone, name: string): number =>
  name.split('.').length - zone.spec.name.split('.').length;

/** Returns the change that points the name to the published addresses. */
function buildRecordChange(
  { zone, owner }: ZonePlanInput,
  name: string,
  nameRecords: NameRecords,
  isTakenOver: boolean,
): RecordChange {
  const proxied = isProxied(zone, nameRecords);
  const foreignAddresses = isTakenOver ? [] : nameRecords.foreign.filter(isAddressRecord).map(({ value }) => value);
  const addresses = listPublishedAddresses(zone.status.addresses).filter(
    (address) => !foreignAddresses.includes(address),
  );
  const { ttl } = zone.spec;
  const records = addresses.map((value) => ({ name, type: value.includes(':') ? 'AAAA' : 'A', value, ttl, proxied }));
  const [current, desired] = [
    [...nameRecords.own, ...nameRecords.ownMarks],
    [...records, buildMarkRecord(name, owner, addresses)],
  ];
  return {
    remove: [...(isTakenOver ? nameRecords.foreign : []), ...subtractRecords(current, desired)],
    add: subtractRecords(desired, current),
  };
}

/** The TTL of a mark does not matter, and that of a proxied record is Cloudflare's. */
const isSameRecord = (a: DnsRecord, b: DnsRecord): boolean =>
  toDnsRecordKey(a) === toDnsRecordKey(b) &&
  a.proxied === b.proxied &&
  (a.ttl === b.ttl || a.proxied || a.type === 'TXT');

const subtractRecords = (all: readonly DnsRecord[], toRemove: readonly DnsRecord[]): DnsRecord[] =>
  all.filter((item) => !toRemove.some((other) => isSameRecord(item, other)));

const haveSameKeys = (a: readonly DnsRecord[], b: readonly DnsRecord[]): boolean =>
  a.map(toDnsRecordKey).sort().join('\n') === b.map(toDnsRecordKey).sort().join('\n');

/**
 * Describes the records only by their types, since users of every role see this text, including those who may not see
 * the zone. Behind Cloudflare's proxy, even an address is a secret.
 */
function describeForeignRecords(records: readonly DnsRecord[], name: string): string {
  if (records.some(({ type }) => type === 'TXT')) return 'records of another swarm';
  const types = formatShortList([...new Set(records.map(({ type }) => type))].sort());
  const [{ name: holder } = { name }] = records;
  return `records of others (${types}${holder === name ? '' : ` of ${holder}`})`;
}

/**
 * Decides for each name of a DNS zone which records to remove and add. A mark is the TXT record that lists the
 * addresses that this swarm owns at a name. A takeover is a user's consent to replace the records of others. Pure.
 */
import { parseTime, rfc3339, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { someOf } from '../../../lib/some-of.js';
import { publishedIn } from '../../../model/dns/addresses.js';
import { isAddressRecord, recordKey } from '../../../model/dns/records.js';
import type { DnsName } from '../../../proto/gen/swarm/v1/DnsName.js';
import type { DnsZone } from '../../../proto/types.js';
import type { Contents, Holdings } from './contents.js';
import type { DesiredState } from './desired-states.js';
import { markRecord } from './marks.js';
import type { DnsRecord, RecordChange } from './provider.js';

export interface Situation {
  zone: DnsZone;
  /** The id of the cluster. */
  owner: string;
  desiredStates: ReadonlyMap<string, DesiredState>;
  contents: Contents;
  now: Millis;
}

export interface NamePlan extends RecordChange {
  name: string;
  /** The name's status after the change. Undefined: the swarm no longer manages the name. */
  outcome: DnsName | undefined;
}

const NOTHING: RecordChange = { remove: [], add: [] };
const UNCOVERED =
  "Cloudflare's free certificate covers only one level of subdomains, so HTTPS needs an advanced certificate there, or the proxy turned off";

/**
 * Names that the swarm owns come first, and then those that it may take. So no flood of other names can push them past
 * the limit.
 */
export function namesOf({ desiredStates, contents }: Situation): string[] {
  const namesWith = (desired: DesiredState): string[] =>
    [...desiredStates.keys()].filter((name) => desiredStates.get(name) === desired).sort();
  return [...new Set([...contents.marked().sort(), ...namesWith('wanted'), ...namesWith('forbidden')])];
}

export function planName(situation: Situation, name: string): NamePlan {
  const { zone, desiredStates, contents } = situation;
  const found = contents.of(name);
  const desired = desiredStates.get(name);
  if (desired === undefined || desired === 'unmanaged') return planUnwanted(situation, name, found, desired);
  const is = (state: DnsName['state'], detail: string, change = NOTHING): NamePlan => ({
    name,
    outcome: { name, state, detail, unused_since: '' },
    ...change,
  });
  if (found.delegation !== undefined) return is('failed', `other name servers answer for ${found.delegation}`);
  const inTheWay = [...found.foreign, ...found.hidden];
  const isTaken = zone.takeovers.some((one) => one.name === name && sameKeys(one.records, inTheWay));
  const isOurs = found.own.length > 0 || (found.ownMarks.length > 0 && found.foreign.length === 0);
  if (!isTaken && !isOurs) {
    // Whoever has replaced all of our records has taken the name back.
    if (inTheWay.length > 0) return is('foreign', inWords(inTheWay, name), { remove: found.ownMarks, add: [] });
    if (desired === 'forbidden') return is('forbidden', 'only the role deploy asks for it');
  }
  if (publishedIn(zone.status.addresses).length === 0) return is('waiting', 'no proxy serves yet');
  const others = isTaken || found.foreign.length === 0 ? '' : `it also has ${inWords(found.foreign, name)}`;
  const uncovered = isProxied(zone, found) && depthIn(zone, name) > 1 ? UNCOVERED : '';
  return is('kept', [others, uncovered].filter(Boolean).join('; '), changeTo(situation, name, found, isTaken));
}

function planUnwanted(
  situation: Situation,
  name: string,
  found: Holdings,
  desired: DesiredState | undefined,
): NamePlan {
  const { zone, now } = situation;
  const letGo = (remove: DnsRecord[]): NamePlan => ({ name, outcome: undefined, remove, add: [] });
  // A change of the settings must not take a site offline.
  if (desired === 'unmanaged' || zone.spec.keeps === 'nothing' || found.own.length === 0) return letGo(found.ownMarks);
  const unused_since = zone.status.names.find((one) => one.name === name)?.unused_since || rfc3339(now);
  if (now >= parseTime(unused_since) + limits.dns_unused_ms) return letGo([...found.own, ...found.ownMarks]);
  const outcome: DnsName = { name, state: 'unused', detail: 'no route has it, so its records go soon', unused_since };
  const change = publishedIn(zone.status.addresses).length > 0 ? changeTo(situation, name, found, false) : NOTHING;
  return { name, outcome, ...change };
}

/** A name stays behind Cloudflare's proxy, or outside it, as its owner has chosen there. */
function isProxied(zone: DnsZone, { own, foreign, hidden }: Holdings): boolean {
  const present = [...own, ...foreign, ...hidden];
  return present.length > 0 ? present.some((one) => one.proxied) : zone.spec.proxied;
}

const depthIn = (zone: DnsZone, name: string): number => name.split('.').length - zone.spec.name.split('.').length;

/** Returns the change that points the name to the published addresses. */
function changeTo({ zone, owner }: Situation, name: string, found: Holdings, isTaken: boolean): RecordChange {
  const proxied = isProxied(zone, found);
  const staying = isTaken ? [] : found.foreign.filter(isAddressRecord).map(({ value }) => value);
  const addresses = publishedIn(zone.status.addresses).filter((address) => !staying.includes(address));
  const { ttl } = zone.spec;
  const records = addresses.map((value) => ({ name, type: value.includes(':') ? 'AAAA' : 'A', value, ttl, proxied }));
  const [had, wanted] = [
    [...found.own, ...found.ownMarks],
    [...records, markRecord(name, owner, addresses)],
  ];
  return { remove: [...(isTaken ? found.foreign : []), ...without(had, wanted)], add: without(wanted, had) };
}

/** The TTL of a mark does not matter, and that of a proxied record is Cloudflare's. */
const isSame = (a: DnsRecord, b: DnsRecord): boolean =>
  recordKey(a) === recordKey(b) && a.proxied === b.proxied && (a.ttl === b.ttl || a.proxied || a.type === 'TXT');

const without = (all: readonly DnsRecord[], others: readonly DnsRecord[]): DnsRecord[] =>
  all.filter((one) => !others.some((other) => isSame(one, other)));

const sameKeys = (a: readonly DnsRecord[], b: readonly DnsRecord[]): boolean =>
  a.map(recordKey).sort().join('\n') === b.map(recordKey).sort().join('\n');

/**
 * Names only the types, since every role sees this text but may not see the zone. Behind Cloudflare's proxy, even an
 * address is a secret.
 */
function inWords(records: readonly DnsRecord[], name: string): string {
  if (records.some(({ type }) => type === 'TXT')) return 'records of another swarm';
  const types = someOf([...new Set(records.map(({ type }) => type))].sort());
  const [{ name: holder } = { name }] = records;
  return `records of others (${types}${holder === name ? '' : ` of ${holder}`})`;
}

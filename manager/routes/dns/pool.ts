/**
 * Decides the pool of a DNS zone: the node addresses that its names lead to. A failing address is withdrawn after a
 * grace period. Each such withdrawal is a "lapse", and repeated lapses keep the address out for longer, which damps
 * flapping. Pure: all state is in the store.
 */
import { parseTime, rfc3339, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { holdEnd, type Standing } from '../../../model/dns/addresses.js';
import type { DnsAddress } from '../../../proto/gen/swarm/v1/DnsAddress.js';

type Pool = readonly DnsAddress[];

const timeOf = (text: string): Millis => (text === '' ? -Infinity : parseTime(text));
const graceEnd = ({ failing_since }: DnsAddress): Millis => timeOf(failing_since) + limits.dns_grace_ms;
const quietAt = ({ lapsed_at }: DnsAddress): Millis => timeOf(lapsed_at) + limits.dns_quiet_ms;

const BLANK = { is_published: false, failing_since: '', lapses: 0, lapsed_at: '', cached_until: '' };

/**
 * An address is withdrawn only while a working one can take its traffic. If all look dead, the fault may be the
 * leader's.
 */
export function nextPool(before: Pool, standings: ReadonlyMap<string, Standing>, now: Millis): DnsAddress[] {
  const works = ({ address }: DnsAddress): boolean => standings.get(address) === 'working';
  const canLeave = [...standings.values()].includes('working');
  const pool = new Map(before.map((one) => [one.address, afterLook(one, standings.get(one.address), canLeave, now)]));
  const published = [...pool.values()].filter((one) => one.is_published);
  const out = [...standings.keys()]
    .map((address) => pool.get(address) ?? { ...BLANK, address })
    .filter((one) => works(one) && !one.is_published);
  const rested = out.filter((one) => holdEnd(one) <= now);
  // An address that flaps is better than none.
  for (const one of rested.length > 0 || published.some(works) ? rested : out) {
    const family = published.filter(({ address }) => address.includes(':') === one.address.includes(':'));
    if (family.length >= limits.dns_addresses_max) continue;
    published.push(one);
    pool.set(one.address, { ...one, is_published: true, cached_until: '' });
  }
  const matters = (one: DnsAddress): boolean =>
    one.cached_until === '' || now < Math.max(timeOf(one.cached_until), quietAt(one));
  return [...pool.values()].filter(matters).sort((a, b) => (a.address < b.address ? -1 : 1));
}

function afterLook(one: DnsAddress, standing: Standing | undefined, canLeave: boolean, now: Millis): DnsAddress {
  if (!one.is_published) return one;
  const calm = { ...one, failing_since: '' };
  if (standing !== 'failing') return { ...calm, is_published: standing === 'working' || !canLeave };
  const failing = { ...one, failing_since: one.failing_since || rfc3339(now) };
  if (!canLeave || now < graceEnd(failing)) return failing;
  return { ...calm, is_published: false, lapses: now < quietAt(one) ? one.lapses + 1 : 1, lapsed_at: rfc3339(now) };
}

/** Returns when the pool may change although no node does. */
export const nextLook = (pool: Pool, now: Millis): Millis =>
  Math.min(...pool.map((one) => (one.is_published ? graceEnd(one) : holdEnd(one))).filter((at) => at > now));

/**
 * For each withdrawn address that the provider no longer lists, records `until` as the time when DNS caches forget it.
 */
export const withCacheTimes = (pool: Pool, listed: ReadonlySet<string>, until: Millis): DnsAddress[] =>
  pool.map((one) =>
    one.is_published || one.cached_until !== '' || listed.has(one.address)
      ? one
      : { ...one, cached_until: rfc3339(until) },
  );

/**
 * Decides which node addresses the cluster publishes at an external DNS provider, for DNS failover. These addresses are
 * the "pool" of a DNS zone. A failing address is withdrawn after a grace period. Each such withdrawal is a "lapse", and
 * repeated lapses keep the address out for longer, which damps flapping. Pure: all state is in the cluster store.
 */
import { parseTime, formatRfc3339, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { computeRepublishTime, type AddressHealth } from '../../../model/dns/addresses.js';
import type { DnsAddress } from '../../../proto/gen/swarm/v1/DnsAddress.js';

type Pool = readonly DnsAddress[];

const parseOptionalTime = (text: string): Millis => (text === '' ? -Infinity : parseTime(text));
const getGraceEnd = ({ failing_since }: DnsAddress): Millis => parseOptionalTime(failing_since) + limits.dns_grace_ms;
/** Returns when the address's last lapse is forgotten, so that the next one counts as its first. */
const getLapseExpiry = ({ lapsed_at }: DnsAddress): Millis => parseOptionalTime(lapsed_at) + limits.dns_quiet_ms;

/**
 * `cached_until`: for a withdrawn address, when DNS caches will have forgotten it. Empty while the provider may still
 * list it.
 */
const NEW_ADDRESS = { is_published: false, failing_since: '', lapses: 0, lapsed_at: '', cached_until: '' };

/**
 * Returns the pool after applying the addresses' current health. An address is withdrawn only while a working one can
 * take its traffic. If all look dead, the leader's own network may be at fault.
 */
export function computeNextPool(previous: Pool, health: ReadonlyMap<string, AddressHealth>, now: Millis): DnsAddress[] {
  const isWorking = ({ address }: DnsAddress): boolean => health.get(address) === 'working';
  const canWithdraw = [...health.values()].includes('working');
  const pool = new Map(
    previous.map((entry) => [entry.address, applyHealth(entry, health.get(entry.address), canWithdraw, now)]),
  );
  const published = [...pool.values()].filter((entry) => entry.is_published);
  const unpublished = [...health.keys()]
    .map((address) => pool.get(address) ?? { ...NEW_ADDRESS, address })
    .filter((entry) => isWorking(entry) && !entry.is_published);
  const eligible = unpublished.filter((entry) => computeRepublishTime(entry) <= now);
  // Publish the eligible addresses. If that would leave no working address published, also publish those that are kept
  // out for flapping.
  for (const entry of eligible.length > 0 || published.some(isWorking) ? eligible : unpublished) {
    const sameFamily = published.filter(({ address }) => address.includes(':') === entry.address.includes(':'));
    if (sameFamily.length >= limits.dns_addresses_max) continue;
    published.push(entry);
    pool.set(entry.address, { ...entry, is_published: true, cached_until: '' });
  }
  const shouldKeep = (entry: DnsAddress): boolean =>
    entry.cached_until === '' || now < Math.max(parseOptionalTime(entry.cached_until), getLapseExpiry(entry));
  return [...pool.values()].filter(shouldKeep).sort((a, b) => (a.address < b.address ? -1 : 1));
}

function applyHealth(
  entry: DnsAddress,
  state: AddressHealth | undefined,
  canWithdraw: boolean,
  now: Millis,
): DnsAddress {
  if (!entry.is_published) return entry;
  const notFailing = { ...entry, failing_since: '' };
  if (state !== 'failing') return { ...notFailing, is_published: state === 'working' || !canWithdraw };
  const failing = { ...entry, failing_since: entry.failing_since || formatRfc3339(now) };
  if (!canWithdraw || now < getGraceEnd(failing)) return failing;
  return {
    ...notFailing,
    is_published: false,
    lapses: now < getLapseExpiry(entry) ? entry.lapses + 1 : 1,
    lapsed_at: formatRfc3339(now),
  };
}

/**
 * Returns the next time at which the pool may change without any change of a node: when a grace period ends, or an
 * address may be published again.
 */
export const getNextPoolCheckTime = (pool: Pool, now: Millis): Millis =>
  Math.min(
    ...pool
      .map((entry) => (entry.is_published ? getGraceEnd(entry) : computeRepublishTime(entry)))
      .filter((at) => at > now),
  );

/**
 * For each withdrawn address that the provider no longer lists, records `until` as the time when DNS caches forget it.
 */
export const withCacheTimes = (pool: Pool, listed: ReadonlySet<string>, until: Millis): DnsAddress[] =>
  pool.map((entry) =>
    entry.is_published || entry.cached_until !== '' || listed.has(entry.address)
      ? entry
      : { ...entry, cached_until: formatRfc3339(until) },
  );

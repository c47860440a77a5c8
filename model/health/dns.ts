/**
 * The health rules for the DNS zones that the swarm manages. The swarm writes their records through a DNS provider's
 * API. The provider's response goes only into a finding's `detail`, which is not sent in alerts.
 */
import { parseTime } from '../../lib/clock.js';
import { formatShortList } from '../../lib/short-list.js';
import type { DnsZone } from '../../proto/types.js';
import type { HealthContext, HealthFinding } from './problem.js';

const INSPECT_ADVICE = 'Use "swarm dns ls" to see why';
const FAILURE_EFFECT = 'A dead node would stay in DNS, and certificates that need the zone are not renewed';

const listFailedDnsNames = ({ status }: DnsZone) => status.names.filter(({ state }) => state === 'failed');
const adviseOnProvider = ({ spec, status }: DnsZone): string =>
  status.is_denied ? `Give it a new one with "swarm dns update ${spec.name} --credential-file FILE"` : INSPECT_ADVICE;

/**
 * Finds node addresses that should have been removed from DNS, but are probably still there because writing the records
 * fails. An empty `cached_until` means that the removal has not been confirmed.
 */
export function findStaleDnsAddresses(zone: DnsZone, { now }: HealthContext): HealthFinding | undefined {
  const stale = zone.status.addresses.filter((entry) => !entry.is_published && entry.cached_until === '');
  const detail = zone.status.failure || listFailedDnsNames(zone)[0]?.detail;
  if (stale.length === 0 || !detail) return undefined;
  const addresses = formatShortList(stale.map(({ address }) => address));
  const title = `zone ${zone.spec.name} still leads visitors to ${addresses}`;
  const advice = `Remove the records with ${addresses} at the provider. ${INSPECT_ADVICE}`;
  return { title, text: `${title}. The swarm cannot change its records`, detail, since: now, advice };
}

const createProviderRule = (isDenied: boolean, description: string) => (zone: DnsZone) => {
  const { failure: detail, failing_since, is_denied } = zone.status;
  if (detail === '' || is_denied !== isDenied) return undefined;
  const title = `the provider of zone ${zone.spec.name} ${description}`;
  return {
    title,
    text: `${title}. ${FAILURE_EFFECT}`,
    detail,
    since: parseTime(failing_since),
    advice: adviseOnProvider(zone),
  };
};
export const findDnsDenied = createProviderRule(true, 'does not accept the credential');
export const findDnsFailing = createProviderRule(false, 'fails');

export function findFailedDnsNames(zone: DnsZone, { now }: HealthContext): HealthFinding | undefined {
  const failed = listFailedDnsNames(zone);
  const [first] = failed;
  if (!first) return undefined;
  const names = failed.map(({ name }) => name);
  const title = `the records of ${formatShortList(names, 3)} cannot be written`;
  return {
    title,
    text: `${title}. Visitors may not reach the swarm`,
    detail: first.detail,
    since: now,
    advice: INSPECT_ADVICE,
  };
}

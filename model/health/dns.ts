/**
 * The health rules for the DNS zones that the swarm manages. A provider's response goes only into `detail`, which is
 * not sent in alerts.
 */
import { parseTime } from '../../lib/clock.js';
import { someOf } from '../../lib/some-of.js';
import type { DnsZone } from '../../proto/types.js';
import type { Facts, Finding } from './problem.js';

const LOOK = 'Use "swarm dns ls" to see why';
const EFFECT = 'A dead node would stay in DNS, and certificates that need the zone are not renewed';

const failedIn = ({ status }: DnsZone) => status.names.filter(({ state }) => state === 'failed');
const adviceFor = ({ spec, status }: DnsZone): string =>
  status.is_denied ? `Give it a new one with "swarm dns update ${spec.name} --credential-file FILE"` : LOOK;

export function dnsStale(zone: DnsZone, { now }: Facts): Finding | undefined {
  const stale = zone.status.addresses.filter((one) => !one.is_published && one.cached_until === '');
  const detail = zone.status.failure || failedIn(zone)[0]?.detail;
  if (stale.length === 0 || !detail) return undefined;
  const addresses = someOf(stale.map(({ address }) => address));
  const title = `zone ${zone.spec.name} still leads visitors to ${addresses}`;
  const advice = `Remove the records with ${addresses} at the provider. ${LOOK}`;
  return { title, text: `${title}. The swarm cannot change its records`, detail, since: now, advice };
}

const providerRule = (isDenied: boolean, what: string) => (zone: DnsZone) => {
  const { failure: detail, failing_since, is_denied } = zone.status;
  if (detail === '' || is_denied !== isDenied) return undefined;
  const title = `the provider of zone ${zone.spec.name} ${what}`;
  return { title, text: `${title}. ${EFFECT}`, detail, since: parseTime(failing_since), advice: adviceFor(zone) };
};
export const dnsDenied = providerRule(true, 'does not accept the credential');
export const dnsFailing = providerRule(false, 'fails');

export function dnsNameFailed(zone: DnsZone, { now }: Facts): Finding | undefined {
  const failed = failedIn(zone);
  const [first] = failed;
  if (!first) return undefined;
  const names = failed.map(({ name }) => name);
  const title = `the records of ${someOf(names, 3)} cannot be written`;
  return { title, text: `${title}. Visitors may not reach the swarm`, detail: first.detail, since: now, advice: LOOK };
}

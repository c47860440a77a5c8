/** Timeline entries for DNS zones. Their credentials, and the records that others own, are not recorded. */
import { isDeepStrictEqual } from 'node:util';
import { publishedIn } from '../../../../model/dns/addresses.js';
import type { EventOf, Told } from './told.js';

const beyond = (all: readonly string[], others: readonly string[]): string[] =>
  all.filter((one) => !others.includes(one));

export function ofDnsZone(event: EventOf<'dns_zone'>): Told[] {
  const { id, spec, status, takeovers } = event.object;
  const subject = { kind: 'dns_zone', id, name: spec.name };
  if (event.action !== 'update') return [{ type: `dns_zone.${event.action}d`, subject }];
  const { old } = event;
  const told: Told[] = isDeepStrictEqual(old.spec, spec) ? [] : [{ type: 'dns_zone.updated', subject }];
  for (const { name } of takeovers.filter((one) => !old.takeovers.some((other) => isDeepStrictEqual(one, other))))
    told.push({ type: 'dns_zone.taken', subject, facts: { name } });
  const [before, after] = [publishedIn(old.status.addresses), publishedIn(status.addresses)];
  const facts = { added: beyond(after, before).join(', '), removed: beyond(before, after).join(', ') };
  if (after.length > 0 && facts.added + facts.removed !== '') told.push({ type: 'dns_zone.published', subject, facts });
  if (status.failure !== '' && old.status.failure === '')
    told.push({ type: 'dns_zone.failed', subject, facts: { message: status.failure } });
  return told;
}

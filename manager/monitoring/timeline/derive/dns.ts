/**
 * Turns changes of a DNS zone into entries of the cluster's event history (the timeline). The cluster publishes its
 * nodes' addresses in such a zone. An entry's `facts` are its details.
 *
 * A "takeover" is a user's permission to replace the existing records of a DNS name. The entries contain neither
 * credentials nor the DNS records that others own.
 */
import { isDeepStrictEqual } from 'node:util';
import { listPublishedAddresses } from '../../../../model/dns/addresses.js';
import type { StoreEventOfKind, TimelineEntryDraft } from './entry-draft.js';

const difference = (all: readonly string[], others: readonly string[]): string[] =>
  all.filter((item) => !others.includes(item));

export function deriveDnsZoneEntries(event: StoreEventOfKind<'dns_zone'>): TimelineEntryDraft[] {
  const { id, spec, status, takeovers } = event.object;
  const subject = { kind: 'dns_zone', id, name: spec.name };
  if (event.action !== 'update') return [{ type: `dns_zone.${event.action}d`, subject }];
  const { old } = event;
  const entries: TimelineEntryDraft[] = isDeepStrictEqual(old.spec, spec)
    ? []
    : [{ type: 'dns_zone.updated', subject }];
  for (const { name } of takeovers.filter((one) => !old.takeovers.some((other) => isDeepStrictEqual(one, other))))
    entries.push({ type: 'dns_zone.taken', subject, facts: { name } });
  const [before, after] = [listPublishedAddresses(old.status.addresses), listPublishedAddresses(status.addresses)];
  const facts = { added: difference(after, before).join(', '), removed: difference(before, after).join(', ') };
  if (after.length > 0 && facts.added + facts.removed !== '')
    entries.push({ type: 'dns_zone.published', subject, facts });
  if (status.failure !== '' && old.status.failure === '')
    entries.push({ type: 'dns_zone.failed', subject, facts: { message: status.failure } });
  return entries;
}

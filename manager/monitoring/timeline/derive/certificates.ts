/**
 * Derives entries of the cluster's event history (the timeline) for the TLS certificates of HTTP hosts, and for their
 * issuers (ACME servers). Keys are not recorded. An object's `setback` is its last failure.
 */
import { STACK_LABEL } from '../../../../model/labels.js';
import { formatIssuerName } from '../../../../model/route/certificate-report.js';
import type { DerivationContext, StoreEventOfKind, TimelineEntryDraft } from './entry-draft.js';

export function deriveCertificateEntries(
  event: StoreEventOfKind<'certificate'>,
  { view }: DerivationContext,
): TimelineEntryDraft[] {
  if (event.action === 'remove') return [];
  const { id, host, issued, setback } = event.object;
  const old = event.action === 'update' ? event.old : undefined;
  // Sorted by name, since the order of a store index may differ between managers.
  const [owner] = [...view.services.byRouteHost(host)]
    .map(({ spec }) => spec)
    .sort((a, b) => (a.name < b.name ? -1 : 1));
  const common = {
    subject: { kind: 'certificate', id, name: host },
    service: owner?.name ?? '',
    stack: owner?.labels[STACK_LABEL] ?? '',
  };
  if (issued?.issuer_id && issued.chain !== old?.issued?.chain) {
    const facts = {
      issuer: formatIssuerName(view.issuers.get(issued.issuer_id)?.directory ?? ''),
      until: issued.not_after,
    };
    return [{ type: old?.issued?.issuer_id ? 'certificate.renewed' : 'certificate.issued', ...common, facts }];
  }
  if (!setback || setback.at === old?.setback?.at) return [];
  return [{ type: 'certificate.failed', ...common, facts: { message: setback.problem } }];
}

/**
 * An issuer's outage gets one entry, however long it lasts. `setback.count` numbers the failures in a row, and
 * `past_setback` is the previous failure, once `setback` has been cleared.
 */
export function deriveIssuerEntries(event: StoreEventOfKind<'issuer'>): TimelineEntryDraft[] {
  const { id, directory, setback } = event.object;
  if (event.action !== 'update' || !setback) return [];
  const before = event.old.setback ?? (setback.count > 1 ? event.old.past_setback : null);
  if (setback.problem === before?.problem) return [];
  const subject = { kind: 'issuer', id, name: formatIssuerName(directory) };
  return [{ type: 'issuer.failed', subject, facts: { message: setback.problem } }];
}

/**
 * Derives entries of the cluster's event history (the timeline) from changes of grants. A grant is the stored record of
 * a sign-in link, a sign-in or a client certificate. It is updated only when its link is used, so an update becomes
 * "grant.used". The hash of a grant's token is never put into an entry.
 */
import type { StoreEventOfKind, TimelineEntryDraft } from './entry-draft.js';

const ENTRY_TYPES = { create: 'grant.created', update: 'grant.used', remove: 'grant.removed' } as const;

export function deriveGrantEntries({
  action,
  object: { id, name, role, credential, stacks },
}: StoreEventOfKind<'grant'>): TimelineEntryDraft[] {
  return [
    {
      type: ENTRY_TYPES[action],
      subject: { kind: 'grant', id, name },
      facts: { role, credential, stacks: stacks.join(', ') },
    },
  ];
}

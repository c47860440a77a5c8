/**
 * Derives entries of the cluster's event history (the timeline) for grants: the stored records of sign-in links,
 * sign-ins and client certificates. A grant is updated only when its link is used. Hashes are not recorded.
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

/** Timeline entries for grants: sign-in links, sign-ins and client certificates. Their hashes are not recorded. */
import type { EventOf, Told } from './told.js';

const TYPES = { create: 'grant.created', update: 'grant.used', remove: 'grant.removed' } as const;

export function ofGrant({ action, object: { id, name, role, credential, stacks } }: EventOf<'grant'>): Told[] {
  return [
    {
      type: TYPES[action],
      subject: { kind: 'grant', id, name },
      facts: { role, credential, stacks: stacks.join(', ') },
    },
  ];
}

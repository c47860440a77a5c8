import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { StackRevisionInput } from '../../proto/gen/swarm/v1/StackRevision.js';
import { codec } from '../../proto/messages.js';

const sizeOf = (revision: StackRevisionInput): number => codec('StackRevision').encode(revision).length;

export const fitsRevision = (revision: StackRevisionInput): boolean =>
  sizeOf(revision) <= limits.stack_revision_bytes_max;

/** Throws STACK_TOO_LARGE if the managers could not store this revision. */
export function checkStackSize(revision: StackRevisionInput): void {
  const bytes = sizeOf(revision);
  const limit = limits.stack_revision_bytes_max;
  if (bytes > limit) throw swarmError('STACK_TOO_LARGE', { stack: revision.stack ?? '', bytes, limit });
}

/**
 * Each deploy of a stack is stored as one record, a revision, with the specifications of all services. This file checks
 * its size, since it must fit into a raft entry.
 */
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { StackRevisionInput } from '../../proto/gen/swarm/v1/StackRevision.js';
import { getCodec } from '../../proto/messages.js';

export const measureRevision = (revision: StackRevisionInput): number =>
  getCodec('StackRevision').encode(revision).length;

export const fitsRevisionSizeLimit = (revision: StackRevisionInput): boolean =>
  measureRevision(revision) <= limits.stack_revision_bytes_max;

/** Throws STACK_TOO_LARGE if the managers could not store this revision. */
export function validateStackSize(revision: StackRevisionInput): void {
  const bytes = measureRevision(revision);
  const limit = limits.stack_revision_bytes_max;
  if (bytes > limit) throw swarmError('STACK_TOO_LARGE', { stack: revision.stack ?? '', bytes, limit });
}

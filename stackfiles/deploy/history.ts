import { hasCode, messageOf, swarmError } from '../../lib/errors.js';
import type { ObjectName } from '../../proto/gen/swarm/v1/ObjectName.js';
import type { RevisionNeeds } from '../../proto/gen/swarm/v1/RevisionNeeds.js';
import type { StackRevision } from '../../proto/types.js';
import type { Context } from './context.js';

export interface History {
  /** The oldest first. */
  revisions: StackRevision[];
  /** What was removed with the stack, and a rollback can create again. */
  recoverable?: ObjectName[];
  /** Set if the cluster keeps no revisions: the reason, and what to do. */
  unavailable?: string;
}

export async function readHistory(
  { cluster, call }: Context<'listStackRevisions'>,
  stack: string,
  { withServices = true } = {},
): Promise<History> {
  try {
    return await cluster.listStackRevisions({ stack, with_services: withServices }, call);
  } catch (error) {
    if (hasCode(error, 'FEATURE_UNAVAILABLE')) return { revisions: [], unavailable: messageOf(error) };
    if (!hasCode(error, 'UNIMPLEMENTED')) throw error;
    return {
      revisions: [],
      unavailable: 'swarmd on this host keeps no history of stacks. Upgrade swarm-ts on all managers',
    };
  }
}

/** Returns the revisions of a stack that has some. Otherwise throws NO_HISTORY. */
export async function keptRevisions(context: Context<'listStackRevisions'>, stack: string): Promise<StackRevision[]> {
  return existingRevisions(await readHistory(context, stack), stack);
}

export function existingRevisions(history: History, stack: string): StackRevision[] {
  const { revisions, unavailable = 'it begins with the next "swarm stack deploy" that changes something' } = history;
  if (revisions.length === 0) throw swarmError('NO_HISTORY', { stack, why: unavailable });
  return revisions;
}

export function revisionNumbered(revisions: readonly StackRevision[], stack: string, number: number): StackRevision {
  const found = revisions.find((revision) => revision.number === number);
  if (found) return found;
  throw swarmError('STACK_REVISION_NOT_FOUND', { stack, number, kept: revisions.map((one) => one.number).join(', ') });
}

/** A manager of an earlier release keeps no revisions, so they need nothing. */
export async function readRevisionNeeds({ cluster, call }: Context<'getRevisionNeeds'>): Promise<RevisionNeeds> {
  try {
    return await cluster.getRevisionNeeds({}, call);
  } catch (error) {
    if (hasCode(error, 'UNIMPLEMENTED')) return { payloads: [], images: [] };
    throw error;
  }
}

/** Reads the revisions of a stack: the stored versions to which a rollback can return. */
import { swarmError } from '../lib/errors.js';
import type { ObjectName } from '../proto/gen/swarm/v1/ObjectName.js';
import type { StackRevision } from '../proto/types.js';
import type { DeployContext } from './context.js';

export interface StackHistory {
  /** Oldest first. */
  revisions: StackRevision[];
  /** The secrets, configs and networks that were removed with the stack, and that a rollback can create again. */
  recoverable?: ObjectName[];
}

export function fetchStackHistory(
  { cluster, call }: DeployContext<'listStackRevisions'>,
  stack: string,
  { withServices = true } = {},
): Promise<StackHistory> {
  return cluster.listStackRevisions({ stack, with_services: withServices }, call);
}

/** Returns the revisions of a stack. Throws NO_HISTORY if it has none. */
export async function fetchRequiredRevisions(
  context: DeployContext<'listStackRevisions'>,
  stack: string,
): Promise<StackRevision[]> {
  return requireRevisions(await fetchStackHistory(context, stack), stack);
}

export function requireRevisions({ revisions }: StackHistory, stack: string): StackRevision[] {
  if (revisions.length === 0) throw swarmError('NO_HISTORY', { stack });
  return revisions;
}

export function getRevisionByNumber(revisions: readonly StackRevision[], stack: string, number: number): StackRevision {
  const found = revisions.find((revision) => revision.number === number);
  if (found) return found;
  throw swarmError('STACK_REVISION_NOT_FOUND', {
    stack,
    number,
    kept: revisions.map((revision) => revision.number).join(', '),
  });
}

import { hasCode, messageOf } from '../../lib/errors.js';
import type { StackRevision } from '../../proto/types.js';
import type { Context } from './context.js';

export interface History {
  /** With their specifications, the oldest first. */
  revisions: StackRevision[];
  /** Set if the cluster keeps no revisions: the reason, and what to do. */
  unavailable?: string;
}

export async function readHistory({ cluster, call }: Context<'listStackRevisions'>, stack: string): Promise<History> {
  try {
    return await cluster.listStackRevisions({ stack, with_services: true }, call);
  } catch (error) {
    if (hasCode(error, 'FEATURE_UNAVAILABLE')) return { revisions: [], unavailable: messageOf(error) };
    if (!hasCode(error, 'UNIMPLEMENTED')) throw error;
    return {
      revisions: [],
      unavailable: 'swarmd on this host keeps no history of stacks. Upgrade swarm-ts on all managers',
    };
  }
}

import type { StackRevision } from '../../proto/types.js';

/**
 * Whether this revision is a rollback that the leader has started by itself. A rollback that a user has requested has a
 * request id or an author.
 */
export const isAutomaticRollback = ({ cause, request_id, author }: StackRevision): boolean =>
  cause === 'rolled_back' && request_id === '' && author === '';

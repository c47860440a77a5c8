import type { StackRevision } from '../../proto/types.js';

/** Whether the leader has rolled back by itself. A rollback that a user has requested has a request id or an author. */
export const isAutomaticRollback = ({ cause, request_id, author }: StackRevision): boolean =>
  cause === 'rolled_back' && request_id === '' && author === '';

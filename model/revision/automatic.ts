import type { StackRevision } from '../../proto/types.js';

/** Whether the leader has gone back by itself. A user's request has an id or an author. */
export const isAutomaticRollback = ({ cause, request_id, author }: StackRevision): boolean =>
  cause === 'rolled_back' && request_id === '' && author === '';

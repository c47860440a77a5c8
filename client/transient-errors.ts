import { SwarmError } from '../lib/errors.js';

/**
 * The reasons for which requests to the cluster fail temporarily. `absent`: swarmd cannot be reached. `silent`: it, or
 * a manager, does not answer.
 */
export type TransientErrorKind = 'daemon-absent' | 'daemon-silent' | 'no-leader' | 'manager-silent';

export const WAITING_MESSAGES: Readonly<Record<TransientErrorKind, string>> = {
  'daemon-absent': 'waiting for swarmd, which cannot be reached',
  'daemon-silent': 'waiting for swarmd to answer',
  'no-leader': 'waiting for the managers to agree on a leader',
  'manager-silent': 'waiting for a manager to answer',
};

/** Returns undefined if a retry does not help. */
export function classifyTransientError(error: unknown): TransientErrorKind | undefined {
  if (!(error instanceof SwarmError)) return undefined;
  switch (error.code) {
    case 'UNREACHABLE':
      return 'daemon-absent';
    case 'NO_ANSWER':
      return 'daemon-silent';
    case 'RAFT_NOT_LEADER':
    case 'RAFT_TRANSFERRING':
    case 'RAFT_NO_QUORUM':
    case 'QUORUM_LOST':
      return 'no-leader';
    default:
      return error.retryable ? 'manager-silent' : undefined;
  }
}

import { swarmError, type SwarmError } from '../../lib/errors.js';

/**
 * Returns the error for a call that only the leader can serve. `leader` is the host:port that the caller should connect
 * to instead.
 */
export function createNotLeaderError(leader: string | undefined): SwarmError {
  if (leader === undefined) return swarmError('RAFT_NOT_LEADER', { hint: ': there is none at present' });
  return swarmError('RAFT_NOT_LEADER', { hint: `: ${leader} is` }, { leader });
}

import { sleep, type Clock, type Millis } from '../../lib/clock.js';
import { hasCode } from '../../lib/errors.js';
import type { RaftNode } from '../../raft/node.js';
import type { ApplyResult, Proposer } from './types.js';

const RETRY_MS: Millis = 50;
/** How long a proposal is retried: as long as raft itself waits for a leader. */
const RETRY_TIMEOUT_MS: Millis = 4_000;

/**
 * Wraps raft's `propose`, so that writes of users and nodes survive a change of leadership: proposals that were
 * definitely refused are retried. Writes of the leader's own loops (`asLeader`) are not retried, since those loops
 * compute their changes again.
 */
export function createRetryingProposer(raft: Pick<RaftNode<ApplyResult>, 'propose'>, clock: Clock): Proposer {
  return {
    propose: async (data, options) => {
      if (options.asLeader) return raft.propose(data, options);
      const deadline = clock.monotonic() + RETRY_TIMEOUT_MS;
      for (;;) {
        try {
          return await raft.propose(data, options);
        } catch (error) {
          const isLeaderChanging = hasCode(error, 'RAFT_TRANSFERRING') || hasCode(error, 'RAFT_NOT_LEADER');
          if (!isLeaderChanging || clock.monotonic() >= deadline) throw error;
          await sleep(clock, RETRY_MS);
        }
      }
    },
  };
}

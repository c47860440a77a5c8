/**
 * The parts of a manager that its metrics read. This is the only file in this folder that a daemon without `--metrics`
 * loads.
 */
import type { Clock, Millis } from '../../lib/clock.js';
import type { RaftNode } from '../../raft/node.js';
import type { Dispatcher } from '../cluster/dispatcher/dispatcher.js';
import type { RecentRequests } from '../monitoring/usage/recent-requests.js';
import type { RecentUse } from '../monitoring/usage/recent-use.js';
import type { Proposer, Store } from '../store/types.js';

export interface Probe {
  store: Pick<Store, 'view' | 'watch'>;
  raft: Pick<RaftNode<unknown>, 'status' | 'compaction' | 'onLeader' | 'onLeadership'>;
  dispatcher: Pick<Dispatcher, 'sessions'>;
  recentUse: Pick<RecentUse, 'ofNode' | 'ofServices'>;
  requests: Pick<RecentRequests, 'ofService' | 'totalOf'>;
  /** Called after each raft proposal of this manager. Set while metrics are collected. */
  onProposal?: ((took: Millis, isCommitted: boolean) => void) | undefined;
}

export function timedProposer(proposer: Proposer, probe: Probe, clock: Clock): Proposer {
  return {
    propose: (data, options) => {
      const result = proposer.propose(data, options);
      const { onProposal } = probe;
      if (onProposal) {
        const start = clock.monotonic();
        const ended = (isCommitted: boolean) => () => onProposal(clock.monotonic() - start, isCommitted);
        result.then(ended(true), ended(false));
      }
      return result;
    },
  };
}

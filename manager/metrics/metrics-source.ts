/**
 * The parts of a manager that its metrics read. This is the only file in this folder that a daemon without `--metrics`
 * loads.
 */
import type { Clock, Millis } from '../../lib/clock.js';
import type { RaftNode } from '../../raft/node.js';
import type { Dispatcher } from '../cluster/dispatcher/dispatcher.js';
import type { RecentRequests } from '../monitoring/usage/recent-requests.js';
import type { RecentUsage } from '../monitoring/usage/recent-usage.js';
import type { Proposer, Store } from '../store/types.js';

export interface ManagerMetricsSource {
  store: Pick<Store, 'view' | 'watch'>;
  raft: Pick<RaftNode<unknown>, 'status' | 'compaction' | 'onLeader' | 'onLeadership'>;
  dispatcher: Pick<Dispatcher, 'sessions'>;
  /** The latest resource usage of nodes and services. */
  recentUse: Pick<RecentUsage, 'getHostSample' | 'sumByService'>;
  /** The latest HTTP request statistics of the reverse proxies. */
  requests: Pick<RecentRequests, 'listPeriods' | 'findTotal'>;
  /** Called after each raft proposal of this manager. Set while metrics are collected. */
  onProposal?: ((duration: Millis, isCommitted: boolean) => void) | undefined;
}

/** Wraps the raft proposer, so that it reports the duration and outcome of each proposal to `source.onProposal`. */
export function withProposalTiming(proposer: Proposer, source: ManagerMetricsSource, clock: Clock): Proposer {
  return {
    propose: (data, options) => {
      const result = proposer.propose(data, options);
      const { onProposal } = source;
      if (onProposal) {
        const start = clock.monotonic();
        const report = (isCommitted: boolean) => () => onProposal(clock.monotonic() - start, isCommitted);
        result.then(report(true), report(false));
      }
      return result;
    },
  };
}

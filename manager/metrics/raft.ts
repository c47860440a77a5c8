/** The metrics that each manager exports about itself as a member of the raft group. */
import { counter, gauge, histogram, only, type Reading } from '../../lib/metrics.js';
import type { Compaction, RaftStatus } from '../../raft/node-options.js';

export interface RaftFacts extends RaftStatus {
  compaction: Compaction;
  leaderChanges: number;
  failedProposals: number;
}

export const RAFT_METRICS: Reading<RaftFacts>[] = [
  gauge('swarm_manager_leader', [], 'Whether this manager leads', ({ role }) => only(role === 'leader')),
  gauge('swarm_manager_quorum', [], 'Whether this manager knows a leader that a majority follows', ({ leader }) =>
    only(leader !== undefined),
  ),
  gauge('swarm_raft_voters', [], 'The number of managers that vote', (raft) => only(raft.membership.members.length)),
  gauge('swarm_raft_term', [], 'The number of the last election', ({ term }) => only(term)),
  counter('swarm_raft_leader_changes_total', [], 'How often it has seen another manager take the lead', (raft) =>
    only(raft.leaderChanges),
  ),
  gauge('swarm_raft_commit_index', [], 'The last entry that it knows to be committed', ({ commit }) => only(commit)),
  gauge('swarm_raft_applied_index', [], 'The last entry that it has applied', ({ applied }) => only(applied)),
  counter(
    'swarm_raft_proposals_failed_total',
    [],
    'Its writes that were not committed, or whose outcome it did not learn',
    ({ failedProposals }) => only(failedProposals),
  ),
  counter('swarm_raft_snapshots_total', [], 'Snapshots that it has taken', (raft) => only(raft.compaction.count)),
  gauge('swarm_raft_snapshot_size_bytes', [], 'The size of the latest raft snapshot', (raft) =>
    only(raft.compaction.bytes),
  ),
  counter('swarm_raft_snapshot_seconds_total', [], 'Time spent creating and storing raft snapshots', (raft) =>
    only(raft.compaction.took / 1000),
  ),
];

export const PROPOSAL_DURATION = histogram(
  'swarm_raft_proposal_duration_seconds',
  'The time from a write of this manager until it is committed and applied',
  [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5],
);

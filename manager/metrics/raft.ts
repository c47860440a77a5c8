/** The metrics that each manager exports about itself as a member of the raft group. */
import { defineCounter, defineGauge, defineHistogram, withoutLabels, type ScrapedMetric } from '../../lib/metrics.js';
import type { CompactionStats, RaftStatus } from '../../raft/node-options.js';

export interface RaftMetricsInput extends RaftStatus {
  compaction: CompactionStats;
  leaderChanges: number;
  failedProposals: number;
}

export const RAFT_METRICS: ScrapedMetric<RaftMetricsInput>[] = [
  defineGauge('swarm_manager_leader', [], 'Whether this manager leads', ({ role }) => withoutLabels(role === 'leader')),
  defineGauge('swarm_manager_quorum', [], 'Whether this manager knows a leader that a majority follows', ({ leader }) =>
    withoutLabels(leader !== undefined),
  ),
  defineGauge('swarm_raft_voters', [], 'Voting managers', (raft) => withoutLabels(raft.membership.members.length)),
  defineGauge('swarm_raft_term', [], 'The number of the last election', ({ term }) => withoutLabels(term)),
  defineCounter('swarm_raft_leader_changes_total', [], 'How often it has seen another manager take the lead', (raft) =>
    withoutLabels(raft.leaderChanges),
  ),
  defineGauge('swarm_raft_commit_index', [], 'The last entry that it knows to be committed', ({ commit }) =>
    withoutLabels(commit),
  ),
  defineGauge('swarm_raft_applied_index', [], 'The last entry that it has applied', ({ applied }) =>
    withoutLabels(applied),
  ),
  defineCounter(
    'swarm_raft_proposals_failed_total',
    [],
    'Its writes that were not committed, or whose outcome it did not learn',
    ({ failedProposals }) => withoutLabels(failedProposals),
  ),
  defineCounter('swarm_raft_snapshots_total', [], 'Snapshots that it has taken', (raft) =>
    withoutLabels(raft.compaction.count),
  ),
  defineGauge('swarm_raft_snapshot_size_bytes', [], 'The size of the latest raft snapshot', (raft) =>
    withoutLabels(raft.compaction.bytes),
  ),
  defineCounter('swarm_raft_snapshot_seconds_total', [], 'Time spent creating and storing raft snapshots', (raft) =>
    withoutLabels(raft.compaction.took / 1000),
  ),
];

export const PROPOSAL_DURATION = defineHistogram(
  'swarm_raft_proposal_duration_seconds',
  'The time from a write of this manager until it is committed and applied',
  [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5],
);

/** Serves the cluster's health report. Unlike other calls, this one also works without a quorum. */
import type { Clock } from '../../lib/clock.js';
import { hasCode, getErrorMessage, SwarmError } from '../../lib/errors.js';
import { runInSlices, type PausableWork } from '../../lib/slices.js';
import { withTrials, type TrialRunner } from '../../model/advice/trials.js';
import type { ClusterCall } from '../../model/cluster-api.js';
import type { HealthContext } from '../../model/health/problem.js';
import { buildHealthReport } from '../../model/health/report.js';
import { computeAlertTimes } from '../../model/health/times.js';
import { createWarning } from '../../model/warnings/warning.js';
import type { Health } from '../../proto/gen/swarm/v1/Health.js';
import { unary } from '../../proto/rpc/client.js';
import type { GroupMember } from '../cluster/members/group.js';
import { findCallerRejection } from '../rules/objects/callers.js';
import { findPendingRestore } from '../data/backups/loss.js';
import { createTrialRunner } from '../services/advice/trial.js';
import { findSpreadHints } from '../services/rebalance/hint.js';
import type { Store, StoreView } from '../store/types.js';
import type { LeaderForwardingOptions } from './leader-forwarding.js';

const LEADER_TIMEOUT_MS = 5_000;

/**
 * `group` is this manager's member of the raft group. `samples` has the nodes' recent resource usage. `findSince`
 * returns when the leader first saw a problem, and `wasExplained` whether it has recently found an external cause for a
 * service's problems.
 */
export interface HealthOptions
  extends
    Pick<LeaderForwardingOptions, 'leaderAddr' | 'leaderLink'>,
    Pick<HealthContext, 'samples' | 'findSince' | 'wasExplained'> {
  store: Store;
  group: GroupMember;
  clock: Clock;
  barrier: () => Promise<void>;
}

export async function getHealth(options: HealthOptions, { caller, signal }: ClusterCall): Promise<Health> {
  const { store, group, clock, samples, findSince, wasExplained } = options;
  /**
   * Why the managers have no quorum, or undefined if they have one. `barrier` is a raft read barrier, which fails
   * without a quorum.
   */
  const quorumLossReason = await options.barrier().then(() => undefined, describeQuorumLoss);
  const refusal = findCallerRejection(store.view, caller, 'managers');
  if (refusal) throw refusal;
  // Only the leader has the nodes' measurements, so another manager asks the leader for the report. It does not if the
  // caller is itself a manager, since that might cause a forwarding loop.
  const leaderHealth =
    quorumLossReason === undefined && caller.kind !== 'node' ? await fetchLeaderHealth(options) : undefined;
  const { view } = store;
  const input: HealthContext = {
    ...{ view, now: clock.now(), times: computeAlertTimes(view.cluster()), samples, findSince, wasExplained },
    findPendingRestore: (volume) => findPendingRestore({ view, now: clock.now() }, volume),
  };
  const health =
    leaderHealth ??
    (await runInSlices(assessHealth(view, input, createTrialRunner(options), quorumLossReason), clock, signal));
  return { ...health, leader_id: quorumLossReason === undefined ? (group.status().leader ?? '') : '' };
}

/**
 * Builds the report as a generator, which can pause between steps. With a quorum, it adds hints about services whose
 * tasks are unevenly spread.
 */
function* assessHealth(
  view: StoreView,
  input: HealthContext,
  runTrial: TrialRunner,
  quorumLossReason: string | undefined,
): PausableWork<Omit<Health, 'leader_id'>> {
  const health = yield* withTrials(runTrial, (tryCommands) =>
    buildHealthReport({ ...input, tryCommands }, quorumLossReason),
  );
  if (quorumLossReason !== undefined) return health;
  const hints = (yield* findSpreadHints(view)).map((text) => createWarning('tasks_uneven', text));
  return { ...health, notes: [...hints, ...health.notes] };
}

function describeQuorumLoss(error: unknown): string {
  if (hasCode(error, 'QUORUM_LOST') || hasCode(error, 'RAFT_NO_QUORUM')) return getErrorMessage(error);
  throw error;
}

/** Returns undefined if this manager is the leader, or if the leader has just been lost. */
async function fetchLeaderHealth({ leaderAddr, leaderLink }: HealthOptions): Promise<Health | undefined> {
  const addr = leaderAddr();
  if (addr === undefined) return undefined;
  try {
    return await leaderLink.call(addr, (leader) => unary(leader, 'GetHealth', {}, { timeoutMs: LEADER_TIMEOUT_MS }));
  } catch (error) {
    if (error instanceof SwarmError) return undefined;
    throw error;
  }
}

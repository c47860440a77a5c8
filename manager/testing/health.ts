/** For tests: the report of `swarm status`, with trials of its commands. */
import type { Clock } from '../../lib/clock.js';
import { runToCompletion } from '../../lib/slices.js';
import { withTrials, type TrialRunner } from '../../model/advice/trials.js';
import { NO_SAMPLES } from '../../model/health/problem.js';
import { buildHealthReport } from '../../model/health/report.js';
import { computeAlertTimes } from '../../model/health/times.js';
import type { GroupMember } from '../cluster/members/group.js';
import { findPendingRestore } from '../data/backups/loss.js';
import { createTrialRunner } from '../services/advice/trial.js';
import type { Store } from '../store/types.js';

interface TestCluster {
  store: Pick<Store, 'view'>;
  clock: Clock;
}

/** The raft group has the stored managers, and no leader. */
export const createTestGroup = ({ view }: TestCluster['store']): GroupMember => ({
  status() {
    const members = [...view.nodes.values()].flatMap(({ id, manager_status }) => (manager_status ? id : []));
    return { id: '', role: 'follower', commit: 0, membership: { members } };
  },
  readBarrier: () => Promise.resolve(),
});

export const createTestTrialRunner = ({ store, clock }: TestCluster): TrialRunner =>
  createTrialRunner({ store, clock, group: createTestGroup(store) });

export function buildTestHealth(cluster: TestCluster) {
  const moment = { view: cluster.store.view, now: cluster.clock.now() };
  const context = {
    ...moment,
    times: computeAlertTimes(moment.view.cluster()),
    samples: NO_SAMPLES,
    findPendingRestore: findPendingRestore.bind(null, moment),
  };
  return runToCompletion(
    withTrials(createTestTrialRunner(cluster), (tryCommands) => buildHealthReport({ ...context, tryCommands })),
  );
}

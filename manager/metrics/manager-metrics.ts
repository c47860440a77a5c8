/**
 * Collects the Prometheus metrics of one manager, from the commits of the cluster store, changes of leadership, and the
 * manager's own raft proposals. Events in commits are counted only while this manager leads. So no two managers count
 * the same commit, and a replay of the raft log counts nothing.
 */
import type { Cancel, Clock } from '../../lib/clock.js';
import { DurationHistogram, createMetricPrinters, type MetricPrinter } from '../../lib/metrics.js';
import type { Commit } from '../store/types.js';
import { BACKUP_METRICS } from './backups.js';
import { CERTIFICATE_METRICS } from './certificates.js';
import { OutcomeCounters } from './counts.js';
import { JobRunTracker } from './job-runs.js';
import { listLeaderPrinters } from './leader.js';
import { classifyEvent } from './outcomes.js';
import type { ManagerMetricsSource } from './metrics-source.js';
import { PROPOSAL_DURATION, RAFT_METRICS } from './raft.js';
import { listRequestPrinters } from './requests.js';
import { STANDBY_METRICS } from './standby.js';
import { STATE_METRICS } from './state.js';

export class ManagerMetrics {
  readonly #source: ManagerMetricsSource;
  readonly #clock: Clock;
  readonly #counts = new OutcomeCounters();
  readonly #jobRuns = new JobRunTracker();
  readonly #proposals = new DurationHistogram(PROPOSAL_DURATION);
  readonly #raft = { leaderChanges: 0, failedProposals: 0 };
  readonly #cancels: Cancel[];
  #isLeading = false;

  constructor(source: ManagerMetricsSource, clock: Clock) {
    this.#source = source;
    this.#clock = clock;
    const { store, raft } = source;
    this.#jobRuns.rebuild({ view: store.view, now: clock.now() });
    let lastLeader: string | undefined;
    this.#cancels = [
      store.watch((commit) => this.#handleCommit(commit)),
      raft.onLeadership((isLeading) => (this.#isLeading = isLeading)),
      raft.onLeader((leader = lastLeader) => {
        if (lastLeader !== undefined && leader !== lastLeader) this.#raft.leaderChanges++;
        lastLeader = leader;
      }),
    ];
    source.onProposal = (duration, isCommitted) => {
      if (isCommitted) this.#proposals.observe(duration);
      else this.#raft.failedProposals++;
    };
  }

  /** Returns the functions that each write one metric in Prometheus' text format. */
  listPrinters(): MetricPrinter[] {
    const { store, raft } = this.#source;
    return [
      ...createMetricPrinters(RAFT_METRICS, { ...raft.status(), compaction: raft.compaction, ...this.#raft }),
      this.#proposals.print,
      ...createMetricPrinters([...STATE_METRICS, ...BACKUP_METRICS, ...STANDBY_METRICS], store.view),
      ...createMetricPrinters(CERTIFICATE_METRICS, { view: store.view, now: this.#clock.now() }),
      ...this.#counts.listPrinters(store.view),
      ...(this.#isLeading ? listLeaderPrinters(this.#source, this.#jobRuns) : []),
      ...(this.#isLeading ? listRequestPrinters(this.#source, this.#clock.now()) : []),
    ];
  }

  close(): void {
    for (const cancel of this.#cancels) cancel();
    this.#source.onProposal = undefined;
  }

  /**
   * Counts the outcomes in a commit, such as a job's run that has ended. `commit.reset` means that a snapshot has
   * replaced the whole store.
   */
  #handleCommit(commit: Commit): void {
    const stateNow = { view: this.#source.store.view, now: this.#clock.now() };
    if (commit.reset) this.#jobRuns.rebuild(stateNow);
    const jobOutcomes = this.#jobRuns.handleCommit(commit, stateNow);
    if (this.#isLeading)
      for (const outcome of [...commit.events.map(classifyEvent), ...jobOutcomes])
        if (outcome) this.#counts.add(outcome);
    if (commit.reset || commit.events.some(({ action, kind }) => action === 'remove' && kind !== 'task'))
      this.#counts.forgetRemoved(stateNow.view);
  }
}

/**
 * Collects the Prometheus metrics of one manager while it runs.
 *
 * Owns: the counters and histograms. Watches: the store's commits, the leadership, the manager's own writes. Writes:
 * nothing. Never: counts a commit that it applies while it does not lead. So no two managers count the same commit, and
 * a replay of the log counts nothing.
 */
import type { Cancel, Clock } from '../../lib/clock.js';
import { Durations, printers, type Printer } from '../../lib/metrics.js';
import type { Commit } from '../store/types.js';
import { BACKUP_METRICS } from './backups.js';
import { CERTIFICATE_METRICS } from './certificates.js';
import { Counts } from './counts.js';
import { JobRuns } from './job-runs.js';
import { leaderPrinters } from './leader.js';
import { outcomeOf } from './outcomes.js';
import type { Probe } from './probe.js';
import { PROPOSAL_DURATION, RAFT_METRICS } from './raft.js';
import { requestPrinters } from './requests.js';
import { STANDBY_METRICS } from './standby.js';
import { STATE_METRICS } from './state.js';

export class ManagerMetrics {
  readonly #probe: Probe;
  readonly #clock: Clock;
  readonly #counts = new Counts();
  readonly #runs = new JobRuns();
  readonly #proposals = new Durations(PROPOSAL_DURATION);
  readonly #raft = { leaderChanges: 0, failedProposals: 0 };
  readonly #cancels: Cancel[];
  #isLeading = false;

  constructor(probe: Probe, clock: Clock) {
    this.#probe = probe;
    this.#clock = clock;
    const { store, raft } = probe;
    this.#runs.recall({ view: store.view, now: clock.now() });
    let lastLeader: string | undefined;
    this.#cancels = [
      store.watch((commit) => this.#follow(commit)),
      raft.onLeadership((isLeading) => (this.#isLeading = isLeading)),
      raft.onLeader((leader = lastLeader) => {
        if (lastLeader !== undefined && leader !== lastLeader) this.#raft.leaderChanges++;
        lastLeader = leader;
      }),
    ];
    probe.onProposal = (took, isCommitted) => {
      if (isCommitted) this.#proposals.observe(took);
      else this.#raft.failedProposals++;
    };
  }

  printers(): Printer[] {
    const { store, raft } = this.#probe;
    return [
      ...printers(RAFT_METRICS, { ...raft.status(), compaction: raft.compaction, ...this.#raft }),
      this.#proposals.print,
      ...printers([...STATE_METRICS, ...BACKUP_METRICS, ...STANDBY_METRICS], store.view),
      ...printers(CERTIFICATE_METRICS, { view: store.view, now: this.#clock.now() }),
      ...this.#counts.printers(store.view),
      ...(this.#isLeading ? leaderPrinters(this.#probe, this.#runs) : []),
      ...(this.#isLeading ? requestPrinters(this.#probe, this.#clock.now()) : []),
    ];
  }

  close(): void {
    for (const cancel of this.#cancels) cancel();
    this.#probe.onProposal = undefined;
  }

  #follow(commit: Commit): void {
    const moment = { view: this.#probe.store.view, now: this.#clock.now() };
    if (commit.reset) this.#runs.recall(moment);
    const runs = this.#runs.follow(commit, moment);
    if (this.#isLeading)
      for (const outcome of [...commit.events.map(outcomeOf), ...runs]) if (outcome) this.#counts.add(outcome);
    if (commit.reset || commit.events.some(({ action, kind }) => action === 'remove' && kind !== 'task'))
      this.#counts.forgetRemoved(moment.view);
  }
}

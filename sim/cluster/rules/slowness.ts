/** The rules about slow and dead nodes, with the history that they share. */
import type { Commit } from '../../../manager/store/types.js';
import type { Task } from '../../../proto/types.js';
import type { Cluster } from '../cluster.js';
import type { Faults } from '../faults.js';
import type { Surroundings } from '../surroundings.js';
import { FailureDetectionRules } from './failure-detection.js';
import { HostHistory } from './host-history.js';
import { StrandedTrafficRule } from './stranded-traffic.js';

export class SlownessRules {
  readonly history: HostHistory;
  readonly #detection: FailureDetectionRules;
  readonly #traffic: StrandedTrafficRule;

  /** `isPinned`: whether the user has tied the task to the data on its node. */
  constructor(cluster: Cluster, faults: Faults, around: Surroundings, isPinned: (task: Task) => boolean) {
    this.history = new HostHistory(cluster, around.clock);
    this.#detection = new FailureDetectionRules(cluster, this.history, around);
    this.#traffic = new StrandedTrafficRule(cluster, this.history, isPinned);
    faults.watch(() => this.history.update());
  }
  get counts(): Record<string, number> {
    return { ...this.#detection.counts, ...this.#traffic.counts };
  }

  noteCommit(commit: Commit): void {
    this.history.update();
    this.#detection.noteCommit(commit);
  }
  /** Call it at least once a second. */
  look(): void {
    this.history.update();
    this.#detection.look();
    this.#traffic.look();
  }
}

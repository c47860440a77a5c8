/**
 * Holds back this manager's loops, requests and writes until the state has had the migrations that are due.
 *
 * - Owns: `migrations` of the cluster.
 * - Watches: the leadership, and the cluster's feature level.
 * - Writes: what the migrations plan.
 * - Never: waits for a node or for a higher level, since the level rises only while the loops run.
 */
import type { Cancel, Millis } from '../../../lib/clock.js';
import { hasCode, SwarmError } from '../../../lib/errors.js';
import { getClusterLevel } from '../../rules/objects/levels.js';
import { isMigrated, runMigrations, type MigrationRunOptions } from './run.js';

const RETRY_MS: Millis = 1_000;

export interface MigratorOptions extends MigrationRunOptions {
  group: {
    readBarrier(): Promise<void>;
    onLeader(listener: (leader: string | undefined) => void): Cancel;
    onLeadership(listener: (isLeading: boolean) => void): Cancel;
  };
  onFatal: (error: unknown) => void;
}

export class Migrator {
  readonly #options: MigratorOptions;
  /** Counts the events after which more may be due. A run answers for the count at its start. */
  #requestedRun = 0;
  #finishedRun = 0;
  #running: Promise<void> | undefined;
  /** Starts the loops of a leader that still waits. */
  #startLoops: (() => void) | undefined;
  #hasLeader = false;
  #cancelRetry: Cancel | undefined;
  #subscriptions: Cancel[] = [];

  constructor(options: MigratorOptions) {
    this.#options = options;
  }

  /** `onLeadership` is told that this manager leads only after the migrations, and at once that it does not. */
  start(onLeadership: (isLeading: boolean) => void): void {
    const { store, group } = this.#options;
    let level = getClusterLevel(store.view);
    this.#requestedRun++;
    this.#subscriptions = [
      store.watch(({ reset }) => {
        if (!reset && level === getClusterLevel(store.view)) return;
        level = getClusterLevel(store.view);
        this.#requestRun();
      }),
      group.onLeader((leader) => {
        this.#hasLeader = leader !== undefined;
        this.#requestRun();
      }),
      group.onLeadership((isLeading) => {
        this.#startLoops = undefined;
        if (!isLeading || isMigrated(store.view, this.#options.migrations)) return onLeadership(isLeading);
        this.#startLoops = () => onLeadership(true);
        this.#requestRun();
      }),
    ];
  }
  stop(): void {
    for (const cancel of this.#subscriptions.splice(0)) cancel();
    this.#cancelRetry?.();
    this.#startLoops = undefined;
    this.#hasLeader = false;
  }

  /** Returns undefined if nothing is due. The promise rejects with raft's errors, such as RAFT_NO_QUORUM. */
  waitIfDue(): Promise<void> | undefined {
    if (!this.#isDue()) return undefined;
    return (this.#running ??= this.#run());
  }

  #isDue(): boolean {
    const { store, migrations } = this.#options;
    return this.#finishedRun < this.#requestedRun && !isMigrated(store.view, migrations);
  }
  #requestRun(): void {
    this.#requestedRun++;
    this.#runInBackground();
  }
  #runInBackground(): void {
    const { clock, log, onFatal } = this.#options;
    this.#cancelRetry?.();
    if (!this.#hasLeader) return;
    const running = this.waitIfDue();
    if (!running) return this.#releaseLoops();
    running.then(
      () => this.#runInBackground(),
      (error: unknown) => {
        if (!(error instanceof SwarmError)) return onFatal(error);
        if (!this.#hasLeader) return;
        log.warn({ err: error, wait_ms: RETRY_MS }, 'the migrations failed, and will be tried again');
        this.#cancelRetry?.();
        this.#cancelRetry = clock.after(RETRY_MS, () => this.#runInBackground());
      },
    );
  }
  #releaseLoops(): void {
    const startLoops = this.#startLoops;
    this.#startLoops = undefined;
    startLoops?.();
  }
  async #run(): Promise<void> {
    try {
      do {
        await this.#options.group.readBarrier();
        const run = this.#requestedRun;
        try {
          await runMigrations(this.#options);
          this.#finishedRun = run;
        } catch (error) {
          // A request that waits here has written nothing, so it must not fail with an error about a write.
          if (!hasCode(error, 'RAFT_OUTCOME_UNKNOWN') && !hasCode(error, 'OUT_OF_DATE')) throw error;
        }
      } while (this.#isDue());
    } finally {
      this.#running = undefined;
    }
  }
}

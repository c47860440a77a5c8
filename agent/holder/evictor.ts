/**
 * Frees a filling disk for the tasks, without a manager. Private copies go first, since the next backup can make them
 * again. Repositories go only as a whole, since a holder has no password with which it could thin them.
 */
import { BackgroundWorker, type NextRun } from '../../lib/background-worker.js';
import { SECOND, type Clock, type Millis } from '../../lib/clock.js';
import { DISK_RESOURCES, type DiskCapacity, type DiskResource, type DiskUse } from '../../lib/disk.js';
import { getErrorMessage } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';
import type { EvictableRepository, MeasuredRepository } from '../../model/volume/calls/holder.js';
import type { BudgetedFolder, DiskBudget } from './budget.js';
import { chooseEviction, computeCheckDelay, listExhaustedResources, omitNegligible } from './eviction.js';

export interface EvictableCopy extends BudgetedFolder {
  /** It is for the built-in target. */
  isBudgeted: boolean;
  /** Also ends a round that works on it. */
  remove: () => Promise<void>;
}

export interface DiskEvictorOptions {
  budget: DiskBudget;
  listPrivateCopies: () => EvictableCopy[];
  /** Returns those that may go now. `folder` is on their disk. */
  listRepositories: () => { folder: string; candidates: (EvictableRepository & DiskUse)[] };
  evictRepository: (id: string) => Promise<void>;
  readCapacity: (folder: string) => DiskCapacity;
  clock: Clock;
  log: Log;
}

/** Btrfs, XFS and ZFS show freed space late. For this long after a removal, only half the threshold counts. */
const SETTLE_TIME: Millis = 30 * SECOND;

export class DiskEvictor {
  readonly #options: DiskEvictorOptions;
  /** Sets no timer while there is nothing to evict. */
  readonly #worker: BackgroundWorker;
  #settledAt: Millis = -Infinity;

  constructor(options: DiskEvictorOptions) {
    this.#options = options;
    this.#worker = new BackgroundWorker({ clock: options.clock, run: () => this.#run() }).start();
  }

  /** Call this when there may be more to evict. Resolves when the disks have been checked. */
  check(): Promise<void> {
    return this.#worker.wakeAndWait();
  }

  /** Tells the leader which of the repositories are worth thinning. */
  describe(repositories: readonly ({ id: string } & DiskUse)[]): MeasuredRepository[] {
    const { budget, listRepositories, readCapacity } = this.#options;
    const { bytes, inodes } = budget.measure();
    const scarce = inodes.room === 0 && bytes.room > 0 ? 'inodes' : 'bytes';
    const helpful = omitNegligible(repositories, readCapacity(listRepositories().folder), scarce);
    return repositories.map((each) => ({ id: each.id, bytes: each.bytes, isNegligible: !helpful.includes(each) }));
  }

  close(): void {
    void this.#worker.stop();
  }

  async #run(): Promise<NextRun> {
    try {
      await this.#evictCopies();
      await this.#evictRepositories();
      return this.#computeNextRun();
    } catch (error) {
      this.#options.log.warn({ reason: getErrorMessage(error) }, 'cannot free the disk of backups');
      return limits.held_disk_check_ms;
    }
  }

  async #evictCopies(): Promise<void> {
    const { budget, listPrivateCopies, readCapacity, clock, log } = this.#options;
    for (const resource of DISK_RESOURCES)
      for (const { folder, isBudgeted, remove } of listPrivateCopies().sort((a, b) => b[resource] - a[resource])) {
        const isOverBudget = isBudgeted && budget.measure(folder)[resource].excess > 0;
        const isExhausted = listExhaustedResources(readCapacity(folder)).includes(resource);
        if (!isOverBudget && !isExhausted) continue;
        log.warn({ folder }, 'the disk is filling, so a private copy for backups is removed');
        await remove();
        if (isExhausted) this.#settledAt = clock.monotonic() + SETTLE_TIME;
      }
  }

  async #evictRepositories(): Promise<void> {
    const { listRepositories, evictRepository, readCapacity, clock, log } = this.#options;
    for (;;) {
      const { folder, candidates } = listRepositories();
      const disk = readCapacity(folder);
      const chosen = chooseEviction(candidates, disk, this.#listExhausted(disk));
      if (!chosen) return;
      log.warn(
        { folder, repository: chosen.id, bytes: chosen.bytes },
        'the disk is almost full, so backups are removed',
      );
      await evictRepository(chosen.id);
      this.#settledAt = clock.monotonic() + SETTLE_TIME;
    }
  }

  #listExhausted(disk: DiskCapacity): DiskResource[] {
    return listExhaustedResources(disk, this.#options.clock.monotonic() < this.#settledAt ? 0.5 : 1);
  }

  #computeNextRun(): NextRun {
    const { listPrivateCopies, listRepositories, readCapacity } = this.#options;
    const { folder, candidates } = listRepositories();
    const folders = listPrivateCopies().map((copy) => copy.folder);
    if (chooseEviction(candidates, readCapacity(folder), DISK_RESOURCES)) folders.push(folder);
    return folders.length === 0 ? 'idle' : Math.min(...folders.map((each) => computeCheckDelay(readCapacity(each))));
  }
}

/**
 * Monitors the free disk space of a manager, which cannot run without writing.
 *
 * Owns: the periodic check of the disk, and the warnings for administrators.
 * Watches: free bytes, and reports of writes that failed for lack of space.
 * Never: stops a manager because of a measurement. Only a failed write does.
 */
import { describeFillers, listFillerRemedies } from '../model/usage/disks.js';
import type { DiskFiller } from '../proto/gen/swarm/v1/DiskFiller.js';
import type { Cancel, Clock, Millis } from '../lib/clock.js';
import { swarmError, type SwarmError } from '../lib/errors.js';
import { limits } from '../lib/limits.js';
import type { Log } from '../lib/log.js';
import { trySystemCall } from '../lib/system-errors.js';

const CHECK_INTERVAL: Millis = 10_000;
/** Hysteresis: the warning stays until this much is free, so that small changes do not repeat it. */
const WARNING_CLEAR_BYTES = 1.1 * limits.disk_free_advised_bytes;

const formatSize = (bytes: number): string =>
  bytes >= 1e8 ? `${(bytes / 1e9).toFixed(1)} GB` : `${Math.floor(bytes / 1e6)} MB`;

/**
 * Whether the warning should state a new amount of free space. Each change of the warning costs a raft write, so it
 * changes only if the amount is off by 100 MB, or by a factor of two.
 */
const isReportedSpaceOutdated = (reported: number, free: number): boolean =>
  formatSize(reported) !== formatSize(free) && Math.abs(reported - free) >= Math.min(1e8, Math.max(reported, free) / 2);

interface DiskSpaceOptions {
  folder: string;
  freeBytes: (folder: string) => number;
  /** Returns the largest known consumers of space on that disk. */
  listDiskFillers: () => readonly DiskFiller[];
  clock: Clock;
  log: Log;
  /** Called when `notice` changes, or when there is enough space again. */
  onChange: () => void;
}

export class DiskSpaceMonitor {
  readonly #options: DiskSpaceOptions;
  #cancel: Cancel = () => undefined;
  #isFull = false;
  /** The free bytes that the current warning states. Undefined if there is no warning. */
  #reportedFreeBytes: number | undefined;

  constructor(options: DiskSpaceOptions) {
    this.#options = options;
  }
  start(): void {
    this.#check();
  }
  stop(): void {
    this.#cancel();
  }

  /** What administrators should know, or "". */
  get notice(): string {
    if (this.#isFull) return `its manager is not running: ${this.#createError('').message}`;
    if (this.#reportedFreeBytes === undefined) return '';
    const advised = `${formatSize(limits.disk_free_advised_bytes)} should be free, and its manager stops when nothing is`;
    return `its disk has ${formatSize(this.#reportedFreeBytes)} free for ${this.#options.folder}: ${advised}`;
  }
  /**
   * The error for a full disk. It names the largest consumers of space ("fillers"), since no other manager may be left
   * that could report them. The only remedy that it suggests is to clear task logs on this host ('self'), since the
   * other remedies need a running manager.
   */
  get diskFullError(): SwarmError {
    const largestConsumers = this.#options.listDiskFillers().slice(0, 3);
    const logs = largestConsumers.filter(({ kind }) => kind === 'task_log').slice(0, 1);
    const sentences = largestConsumers.length > 0 ? [`The largest parts: ${describeFillers(largestConsumers)}`] : [];
    return this.#createError(
      [...sentences, ...listFillerRemedies(logs, 'self')].map((sentence) => `. ${sentence}`).join(''),
    );
  }
  #createError(suggestion: string): SwarmError {
    const { folder } = this.#options;
    return swarmError('DISK_FULL', { folder, megabytes: limits.disk_free_least_bytes / 1e6 }, { suggestion });
  }
  /** Call this when a write has failed for lack of space. */
  markFull(): void {
    if (this.#isFull) return;
    this.#isFull = true;
    this.#options.log.error(
      { folder: this.#options.folder },
      'the disk is full: the manager stops until there is space',
    );
    this.#options.onChange();
  }
  /**
   * Call this before the manager starts. Throws DISK_FULL after a write found no space, until there is enough again.
   */
  assertSpace(): void {
    if (this.#isFull && this.#freeBytes < limits.disk_free_least_bytes) throw this.diskFullError;
  }
  /** Call this when the manager has started successfully. */
  clearFull(): void {
    if (!this.#isFull) return;
    this.#isFull = false;
    this.#options.onChange();
  }

  get #freeBytes(): number {
    return this.#options.freeBytes(this.#options.folder);
  }
  #check(): void {
    this.#cancel = this.#options.clock.after(CHECK_INTERVAL, () => this.#check());
    const { folder, log } = this.#options;
    const free = trySystemCall(
      () => this.#freeBytes,
      ({ message }) => log.warn({ folder, reason: message }, 'cannot check the free space on the disk'),
    );
    if (free === undefined) return;
    const previouslyReported = this.#reportedFreeBytes;
    if (free >= WARNING_CLEAR_BYTES) this.#reportedFreeBytes = undefined;
    else if (
      free < limits.disk_free_advised_bytes &&
      (previouslyReported === undefined || isReportedSpaceOutdated(previouslyReported, free))
    ) {
      this.#reportedFreeBytes = free;
      if (previouslyReported === undefined)
        log.warn({ folder, free }, 'the disk is nearly full: the manager will stop when it is full');
    }
    const hasSpaceAgain = this.#isFull && free >= limits.disk_free_least_bytes;
    if (this.#reportedFreeBytes !== previouslyReported || hasSpaceAgain) this.#options.onChange();
  }
}

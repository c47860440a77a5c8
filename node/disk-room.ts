/**
 * Monitors the free disk space of a manager, which cannot run without writing.
 *
 * Owns: the periodic check of the disk, and the warnings for administrators.
 * Watches: free bytes, and reports of writes that failed for lack of space.
 * Never: stops a manager because of a measurement. Only a failed write does.
 */
import { fillersText, remediesFor } from '../model/usage/disks.js';
import type { DiskFiller } from '../proto/gen/swarm/v1/DiskFiller.js';
import type { Cancel, Clock, Millis } from '../lib/clock.js';
import { swarmError, type SwarmError } from '../lib/errors.js';
import { limits } from '../lib/limits.js';
import type { Log } from '../lib/log.js';
import { trySystemCall } from '../lib/system-errors.js';

const LOOK_EVERY: Millis = 10_000;
/** Hysteresis: the warning stays until this much is free, so that small changes do not repeat it. */
const ENOUGH = 1.1 * limits.disk_free_advised_bytes;

const sizeOf = (bytes: number): string =>
  bytes >= 1e8 ? `${(bytes / 1e9).toFixed(1)} GB` : `${Math.floor(bytes / 1e6)} MB`;

/** Each new reported value costs a raft write. So it is updated only if it is off by 100 MB, or by a factor of two. */
const isOutdated = (told: number, free: number): boolean =>
  sizeOf(told) !== sizeOf(free) && Math.abs(told - free) >= Math.min(1e8, Math.max(told, free) / 2);

interface Options {
  folder: string;
  freeBytes: (folder: string) => number;
  /** Returns the largest known consumers of space on that disk. */
  fillers?: () => readonly DiskFiller[];
  clock: Clock;
  log: Log;
  /** Called when `notice` changes, or when there is enough space again. */
  onChange: () => void;
}

export class DiskRoom {
  readonly #options: Options;
  #cancel: Cancel = () => undefined;
  #isFull = false;
  /** The free bytes that the current warning states. Undefined if there is no warning. */
  #told: number | undefined;

  constructor(options: Options) {
    this.#options = options;
  }
  start(): void {
    this.#look();
  }
  stop(): void {
    this.#cancel();
  }

  /** What administrators should know, or "". */
  get notice(): string {
    if (this.#isFull) return `its manager is not running: ${this.#error('').message}`;
    if (this.#told === undefined) return '';
    const advised = `${sizeOf(limits.disk_free_advised_bytes)} should be free, and its manager stops when nothing is`;
    return `its disk has ${sizeOf(this.#told)} free for ${this.#options.folder}: ${advised}`;
  }
  /**
   * The error names what fills the disk, since this may be the only manager. It suggests only the remedy for logs,
   * which alone works without a running manager.
   */
  get refusal(): SwarmError {
    const fillers = this.#options.fillers?.().slice(0, 3) ?? [];
    const logs = fillers.filter(({ kind }) => kind === 'task_log').slice(0, 1);
    const sentences = fillers.length > 0 ? [`The largest parts: ${fillersText(fillers)}`] : [];
    return this.#error([...sentences, ...remediesFor(logs, 'self')].map((one) => `. ${one}`).join(''));
  }
  #error(suggestion: string): SwarmError {
    const { folder } = this.#options;
    return swarmError('DISK_FULL', { folder, megabytes: limits.disk_free_least_bytes / 1e6 }, { suggestion });
  }
  /** Call this when a write has failed for lack of space. */
  ranOut(): void {
    if (this.#isFull) return;
    this.#isFull = true;
    this.#options.log.error(
      { folder: this.#options.folder },
      'the disk is full: the manager stops until there is space',
    );
    this.#options.onChange();
  }
  /** Call this before opening a manager. Throws DISK_FULL after a write found no space, until there is enough again. */
  assertRoom(): void {
    if (this.#isFull && this.#free < limits.disk_free_least_bytes) throw this.refusal;
  }
  /** Call this when a manager has opened successfully. */
  suffices(): void {
    if (!this.#isFull) return;
    this.#isFull = false;
    this.#options.onChange();
  }

  get #free(): number {
    return this.#options.freeBytes(this.#options.folder);
  }
  #look(): void {
    this.#cancel = this.#options.clock.after(LOOK_EVERY, () => this.#look());
    const { folder, log } = this.#options;
    const free = trySystemCall(
      () => this.#free,
      ({ message }) => log.warn({ folder, reason: message }, 'cannot check the free space on the disk'),
    );
    if (free === undefined) return;
    const before = this.#told;
    if (free >= ENOUGH) this.#told = undefined;
    else if (free < limits.disk_free_advised_bytes && (before === undefined || isOutdated(before, free))) {
      this.#told = free;
      if (before === undefined)
        log.warn({ folder, free }, 'the disk is nearly full: the manager will stop when it is full');
    }
    const hasRoomAgain = this.#isFull && free >= limits.disk_free_least_bytes;
    if (this.#told !== before || hasRoomAgain) this.#options.onChange();
  }
}

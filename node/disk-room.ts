/**
 * Checks whether the disk has room for a manager, which cannot run without writing.
 *
 * Owns: the regular check of the disk, and what administrators learn about it.
 * Watches: free bytes, and reports of writes that found no space.
 * Never: stops a manager because of what it measures. Only a failed write does.
 */
import type { Cancel, Clock, Millis } from '../lib/clock.js';
import { swarmError, type SwarmError } from '../lib/errors.js';
import { limits } from '../lib/limits.js';
import type { Log } from '../lib/log.js';
import { trySystemCall } from '../lib/system-errors.js';

const LOOK_EVERY: Millis = 10_000;
/** Hysteresis: the warning stays until this much is free, so that small changes do not repeat it. */
const ENOUGH = 1.1 * limits.disk_free_advised_bytes;

interface Options {
  folder: string;
  freeBytes: (folder: string) => number;
  clock: Clock;
  log: Log;
  /** Called when `notice` changes, or when there is room again. */
  onChange: () => void;
}

export class DiskRoom {
  readonly #options: Options;
  #cancel: Cancel = () => undefined;
  #isFull = false;
  #warning = '';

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
    return this.#isFull ? `its manager is not running: ${this.refusal.message}` : this.#warning;
  }
  get refusal(): SwarmError {
    const { folder } = this.#options;
    return swarmError('DISK_FULL', { folder, megabytes: limits.disk_free_least_bytes / 1e6 });
  }
  /** Reports that a write found no space. */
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
  /** Reports that a manager runs. */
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
    const before = this.#warning;
    if (free >= ENOUGH) this.#warning = '';
    else if (free < limits.disk_free_advised_bytes && before === '') {
      const gigabytes = (bytes: number): string => `${(bytes / 1e9).toFixed(1)} GB`;
      this.#warning = `its disk has ${gigabytes(free)} free for ${folder}: ${gigabytes(limits.disk_free_advised_bytes)} should be free, and its manager stops when nothing is`;
      log.warn({ folder, free }, 'the disk is nearly full: the manager will stop when it is full');
    }
    const hasRoomAgain = this.#isFull && free >= limits.disk_free_least_bytes;
    if (this.#warning !== before || hasRoomAgain) this.#options.onChange();
  }
}

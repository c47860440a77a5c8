/**
 * Checks whether the disk has room for a manager, which cannot run without writing.
 *
 * Owns: the regular check of the disk, and what administrators learn about it.
 * Watches: free bytes, and reports of writes that found no space.
 * Never: stops a manager because of what it measures. Only a failed write does.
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

/** Each new figure is a write to raft, so only one that is 100 MB away, or half or twice as much, replaces it. */
const isOutdated = (told: number, free: number): boolean =>
  sizeOf(told) !== sizeOf(free) && Math.abs(told - free) >= Math.min(1e8, Math.max(told, free) / 2);

interface Options {
  folder: string;
  freeBytes: (folder: string) => number;
  /** What fills that disk, as far as it is known. */
  fillers?: () => readonly DiskFiller[];
  clock: Clock;
  log: Log;
  /** Called when `notice` changes, or when there is room again. */
  onChange: () => void;
}

export class DiskRoom {
  readonly #options: Options;
  #cancel: Cancel = () => undefined;
  #isFull = false;
  /** The free bytes that the warning names. Undefined: there is none. */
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
  /** Names what fills the disk, since this may be the only manager. Of the remedies, only that for logs needs none. */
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

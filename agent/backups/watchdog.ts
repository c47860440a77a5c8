/**
 * Detects a stalled restic command, without limiting how long a command that makes progress may take. restic is also
 * silent while it derives its key, which takes minutes on a starved host. Unlike a restic that waits for its target, it
 * is then runnable.
 */
import type { Cancel, Clock, Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import type { ResticActivity } from './activity.js';

/** A command counts as stalled when this many checks since its last progress have found it idle. */
const IDLE_CHECKS_MAX = 4;
/** A command that was runnable for this part of the time between two checks needs a CPU, and not its target. */
const STARVED_FRACTION = 0.5;

type CommandState = 'progressing' | 'starved' | 'idle';

export interface StallWatchdogOptions {
  clock: Clock;
  stallTimeout: Millis;
  readActivity: () => Promise<ResticActivity>;
  onStall: () => void;
  /** Called if the command has been runnable for `ms` without any progress. */
  onStarvation: (ms: Millis) => void;
}

export class StallWatchdog {
  readonly #options: StallWatchdogOptions;
  #hasProgress = false;
  #pauseCount = 0;
  /** The activity at the previous check. Undefined if that check did not need to fetch it. */
  #sample: (ResticActivity & { at: Millis }) | undefined;
  /** The results of the checks since the last progress. */
  #checks = { idle: 0, starved: 0 };
  #starvedTime: Millis = 0;
  /** Cancels the next check. Undefined once the watchdog is stopped. */
  #cancel: Cancel | undefined;

  constructor(options: StallWatchdogOptions) {
    this.#options = options;
    this.#scheduleCheck();
  }

  /** How long the command has been starved in all. That time says nothing about its target. */
  get starvedTime(): Millis {
    return this.#starvedTime;
  }

  /** Call this at each sign of progress. */
  recordProgress(): void {
    this.#hasProgress = true;
  }
  /**
   * Suspends stall detection while the command waits for something other than the backup's storage. Call the returned
   * function when the wait is over.
   */
  pause(): Cancel {
    this.#pauseCount++;
    return () => {
      this.#pauseCount--;
      this.recordProgress();
    };
  }
  stop(): void {
    this.#cancel?.();
    this.#cancel = undefined;
  }

  #scheduleCheck(): void {
    const { clock, stallTimeout } = this.#options;
    this.#cancel = clock.after(stallTimeout / IDLE_CHECKS_MAX, () => void this.#check());
  }

  async #check(): Promise<void> {
    const { stallTimeout, onStall, onStarvation } = this.#options;
    const state = await this.#observe();
    if (!this.#cancel) return;
    if (state === 'progressing') this.#checks = { idle: 0, starved: 0 };
    else this.#checks[state]++;
    if (this.#checks.idle >= IDLE_CHECKS_MAX) onStall();
    else if ((this.#checks.starved * stallTimeout) / IDLE_CHECKS_MAX >= limits.restic_starved_ms)
      onStarvation(limits.restic_starved_ms);
    else this.#scheduleCheck();
  }

  /** Returns what the command has done since the previous check. */
  async #observe(): Promise<CommandState> {
    const { clock, readActivity } = this.#options;
    const previous = this.#sample;
    this.#sample = undefined;
    const isBusy = this.#hasProgress || this.#pauseCount > 0;
    this.#hasProgress = false;
    if (isBusy) return 'progressing';
    const [reading] = await Promise.allSettled([readActivity()]);
    // If the system does not report the bytes read, assume progress. Then only the timeout of the whole backup applies.
    if (reading.status === 'rejected' || Number.isNaN(reading.value.bytesRead)) return 'progressing';
    const activity = reading.value;
    this.#sample = { ...activity, at: clock.monotonic() };
    if (!previous) return 'idle';
    if (activity.bytesRead - previous.bytesRead >= limits.restic_idle_bytes) return 'progressing';
    const elapsed = this.#sample.at - previous.at;
    if (activity.runnableTime - previous.runnableTime < STARVED_FRACTION * elapsed) return 'idle';
    this.#starvedTime += elapsed;
    return 'starved';
  }
}

/** Detects a stalled restic command, without limiting how long a command that makes progress may take. */
import type { Cancel, Clock, Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';

/** The number of consecutive checks without progress after which a command counts as stalled. */
const IDLE_CHECKS_MAX = 4;

export interface StallWatchdogOptions {
  clock: Clock;
  stallTimeout: Millis;
  /**
   * Returns how many bytes the command has read from files and from the network. That shows progress where restic
   * prints none: while it uploads its last files, verifies or checks.
   */
  bytesRead: () => Promise<number>;
  onStall: () => void;
}

export class StallWatchdog {
  readonly #options: StallWatchdogOptions;
  #hasProgress = false;
  #pauseCount = 0;
  /** The byte count at the previous check. Undefined if that check did not need to fetch it. */
  #bytesRead: number | undefined;
  #idleChecks = 0;
  /** Cancels the next check. Undefined once the watchdog is stopped. */
  #cancel: Cancel | undefined;

  constructor(options: StallWatchdogOptions) {
    this.#options = options;
    this.#scheduleCheck();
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
    const isBusy = this.#hasProgress || this.#pauseCount > 0;
    this.#hasProgress = false;
    if (isBusy) this.#bytesRead = undefined;
    this.#idleChecks = isBusy || (await this.#hasReadData()) ? 0 : this.#idleChecks + 1;
    if (!this.#cancel) return;
    if (this.#idleChecks < IDLE_CHECKS_MAX) this.#scheduleCheck();
    else this.#options.onStall();
  }

  async #hasReadData(): Promise<boolean> {
    const previous = this.#bytesRead;
    const current = await this.#options.bytesRead().catch(() => NaN);
    this.#bytesRead = current;
    // If the system does not report the bytes read, assume progress. Then only the timeout of the whole backup applies.
    return Number.isNaN(current) || (previous !== undefined && current - previous >= limits.restic_idle_bytes);
  }
}

/** Detects a stalled restic command, without limiting how long a command that makes progress may take. */
import type { Cancel, Clock, Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';

/** The number of consecutive checks without progress after which a command counts as stalled. */
const LOOKS = 4;

export interface WatchdogOptions {
  clock: Clock;
  patience: Millis;
  /**
   * Returns how many bytes the command has read from files and from the network. That shows progress where restic
   * prints none: while it uploads its last files, verifies or checks.
   */
  bytesRead: () => Promise<number>;
  onStall: () => void;
}

export class Watchdog {
  readonly #options: WatchdogOptions;
  #hasNews = false;
  #waits = 0;
  #bytesRead: number | undefined;
  #idleLooks = 0;
  #cancel: Cancel | undefined;

  constructor(options: WatchdogOptions) {
    this.#options = options;
    this.#lookLater();
  }

  /** Call this at each sign of progress. */
  hear(): void {
    this.#hasNews = true;
  }
  /**
   * Call this when the command starts to wait for something other than the backup target. Call the returned function
   * when the wait is over.
   */
  excuse(): Cancel {
    this.#waits++;
    return () => {
      this.#waits--;
      this.hear();
    };
  }
  stop(): void {
    this.#cancel?.();
    this.#cancel = undefined;
  }

  #lookLater(): void {
    const { clock, patience } = this.#options;
    this.#cancel = clock.after(patience / LOOKS, () => void this.#look());
  }

  async #look(): Promise<void> {
    const isBusy = this.#hasNews || this.#waits > 0;
    this.#hasNews = false;
    if (isBusy) this.#bytesRead = undefined;
    this.#idleLooks = isBusy || (await this.#hasRead()) ? 0 : this.#idleLooks + 1;
    if (!this.#cancel) return;
    if (this.#idleLooks < LOOKS) this.#lookLater();
    else this.#options.onStall();
  }

  async #hasRead(): Promise<boolean> {
    const before = this.#bytesRead;
    const now = await this.#options.bytesRead().catch(() => NaN);
    this.#bytesRead = now;
    // If the system does not report the bytes read, assume progress. Then only the timeout of the whole backup applies.
    return Number.isNaN(now) || (before !== undefined && now - before >= limits.restic_idle_bytes);
  }
}

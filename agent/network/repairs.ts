/**
 * Decides when a node checks for changes that other programs have made to its networks, and repairs them: at once when
 * rules of ours were deleted, soon after any other notification of the kernel, and otherwise rarely, for what the
 * kernel does not report.
 */
import { Backoff } from '../../lib/backoff.js';
import type { Cancel, Clock, Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import type { Random } from '../../lib/random.js';
import type { Notices } from './notices.js';

export interface RepairsOptions {
  clock: Clock;
  random: Random;
  notices: Pick<Notices, 'takeChange'>;
  hasNetworks: () => boolean;
  /** Checks everything. Begins by asking the engine, which may take a minute. */
  checkAll: () => Promise<unknown>;
  /** Checks the kernel's table and entries at once. The rest follows when the engine has answered. */
  checkKernelFirst: () => Promise<unknown>;
  /**
   * Called instead of a check on a node without networks, where no repair would reveal that the engine's rules were
   * flushed.
   */
  checkHost: () => void;
}

/** Regular checks take at most a twentieth of the time, even with ten thousand services. */
const SHARE = 20;
/** The fastest of this many checks shows what a check costs. The slower ones have waited for a busy host. */
const SAMPLES = 3;
/**
 * The delay from a loss of rules to its check, since a firewall reloads in several steps. The delay grows while losses
 * keep coming, so that a program which deletes rules all the time does not keep this node busy.
 */
const AFTER_NOTICE: { first: Millis; most: Millis } = { first: 100, most: 5_000 };

export class Repairs {
  readonly #options: RepairsOptions;
  readonly #afterNotice: Backoff;
  #durations: Millis[] = Array.from({ length: SAMPLES }, () => 0);
  #isChecking = false;
  /** The time since the last regular check. */
  #unchecked: Millis = 0;
  /** Whether a loss of rules was reported in the current period. */
  #hadNotice = false;
  #cancelRegular: Cancel | undefined;
  #cancelNoticed: Cancel | undefined;
  #isStopped = false;

  constructor(options: RepairsOptions) {
    this.#options = options;
    this.#afterNotice = new Backoff({ ...AFTER_NOTICE, random: options.random });
  }

  start(): void {
    const { network_check_period_ms: least, network_check_period_max_ms: most } = limits;
    const period = Math.min(most, Math.max(least, SHARE * Math.min(...this.#durations)));
    this.#cancelRegular = this.#options.clock.after(period, () => {
      if (this.#hadNotice && !this.#options.hasNetworks()) this.#options.checkHost();
      if (!this.#hadNotice) this.#afterNotice.reset();
      this.#hadNotice = false;
      this.#unchecked += period;
      const isDue = this.#options.notices.takeChange() || this.#unchecked + period > most;
      if (isDue && this.#options.hasNetworks()) void this.#checkRegularly();
      this.start();
    });
  }
  stop(): void {
    this.#isStopped = true;
    this.#cancelRegular?.();
    this.#cancelNoticed?.();
  }

  /** Call it with the duration of each check of the kernel. */
  took(duration: Millis): void {
    this.#durations = [...this.#durations.slice(1), duration];
  }
  /** Call it when rules of ours may be gone. */
  noticed(): void {
    const { clock, hasNetworks, checkKernelFirst } = this.#options;
    this.#hadNotice = true;
    if (this.#isStopped || !hasNetworks()) return;
    this.#cancelNoticed ??= clock.after(this.#afterNotice.next(), () => {
      this.#cancelNoticed = undefined;
      void checkKernelFirst();
    });
  }

  async #checkRegularly(): Promise<void> {
    const { checkAll, checkKernelFirst } = this.#options;
    this.#unchecked = 0;
    if (this.#isChecking) return void checkKernelFirst();
    this.#isChecking = true;
    await checkAll();
    this.#isChecking = false;
  }
}

/**
 * Decides when a node checks for changes that other programs have made to its overlay networks, and repairs them. A
 * check runs at once when firewall rules of ours were deleted (a "rule loss"), and soon after any other notification of
 * the kernel. Otherwise checks are rare, and find the changes that the kernel does not report.
 */
import { Backoff } from '../../lib/backoff.js';
import type { Cancel, Clock, Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import type { Random } from '../../lib/random.js';
import type { KernelMonitor } from './kernel-monitor.js';

export interface RepairSchedulerOptions {
  clock: Clock;
  random: Random;
  kernelMonitor: Pick<KernelMonitor, 'consumeChange'>;
  hasNetworks: () => boolean;
  /** Checks everything. It first queries the container engine, which may take a minute. */
  checkAll: () => Promise<unknown>;
  /**
   * Checks our nftables table, neighbours and forwarding entries at once. The rest follows when the engine has
   * answered.
   */
  checkKernelFirst: () => Promise<unknown>;
  /**
   * Checks the rest of the host's setup. It is called after a loss of rules on a node without overlay networks, since
   * no network check runs there that would notice that the engine's own rules were flushed.
   */
  checkHost: () => void;
}

/** Regular checks take at most a twentieth of the time, even with ten thousand services. */
const INTERVAL_TO_DURATION_RATIO = 20;
/**
 * The durations of this many recent checks are kept. The fastest shows what a check costs. The slower ones have waited
 * for a busy host.
 */
const DURATION_SAMPLES = 3;
/**
 * The delay from a loss of rules to its check, since a firewall reloads in several steps. The delay grows while losses
 * keep coming, so that a program which deletes rules all the time does not keep this node busy.
 */
const RULE_LOSS_BACKOFF: { first: Millis; most: Millis } = { first: 100, most: 5_000 };

export class RepairScheduler {
  readonly #options: RepairSchedulerOptions;
  readonly #ruleLossBackoff: Backoff;
  #checkDurations: Millis[] = Array.from({ length: DURATION_SAMPLES }, () => 0);
  #isChecking = false;
  /** The time since the last regular check. */
  #sinceLastCheck: Millis = 0;
  /** Whether a loss of rules was reported since the last tick. */
  #hadRuleLoss = false;
  #cancelRegular: Cancel | undefined;
  #cancelRuleLossCheck: Cancel | undefined;
  #isStopped = false;

  constructor(options: RepairSchedulerOptions) {
    this.#options = options;
    this.#ruleLossBackoff = new Backoff({ ...RULE_LOSS_BACKOFF, random: options.random });
  }

  /**
   * Starts a repeating timer. A tick causes a check if the kernel has reported a change, or the last check was long
   * ago.
   */
  start(): void {
    const { network_check_period_ms: minPeriod, network_check_period_max_ms: maxPeriod } = limits;
    const tickInterval = Math.min(
      maxPeriod,
      Math.max(minPeriod, INTERVAL_TO_DURATION_RATIO * Math.min(...this.#checkDurations)),
    );
    this.#cancelRegular = this.#options.clock.after(tickInterval, () => {
      if (this.#hadRuleLoss && !this.#options.hasNetworks()) this.#options.checkHost();
      if (!this.#hadRuleLoss) this.#ruleLossBackoff.reset();
      this.#hadRuleLoss = false;
      this.#sinceLastCheck += tickInterval;
      const isDue = this.#options.kernelMonitor.consumeChange() || this.#sinceLastCheck + tickInterval > maxPeriod;
      if (isDue && this.#options.hasNetworks()) void this.#checkRegularly();
      this.start();
    });
  }
  stop(): void {
    this.#isStopped = true;
    this.#cancelRegular?.();
    this.#cancelRuleLossCheck?.();
  }

  /** Call it with the duration of each check of the kernel. */
  recordCheckDuration(duration: Millis): void {
    this.#checkDurations = [...this.#checkDurations.slice(1), duration];
  }
  /** Call it when rules of ours may be gone. */
  handleRuleLoss(): void {
    const { clock, hasNetworks, checkKernelFirst } = this.#options;
    this.#hadRuleLoss = true;
    if (this.#isStopped || !hasNetworks()) return;
    this.#cancelRuleLossCheck ??= clock.after(this.#ruleLossBackoff.next(), () => {
      this.#cancelRuleLossCheck = undefined;
      void checkKernelFirst();
    });
  }

  async #checkRegularly(): Promise<void> {
    const { checkAll, checkKernelFirst } = this.#options;
    this.#sinceLastCheck = 0;
    if (this.#isChecking) return void checkKernelFirst();
    this.#isChecking = true;
    await checkAll();
    this.#isChecking = false;
  }
}

/**
 * Runs "quick checks": a few extra runs of a new task's health and readiness checks, ahead of their regular interval.
 * They happen at two points. While the task starts, a passed check lets it serve before the engine's first health
 * check. After the task's first seconds of running (its trial period), a passed check lets a deploy finish before the
 * update's monitor period is over.
 *
 * The results go into the `QuickCheckStatus` fields of the task's status. A quick check never fails a task, takes its
 * traffic away, or counts toward the check's `retries`. After a failure, only the regular checks count.
 */
import { millisToNanos, nanosToMillis, parseTime, pause, type Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { runWithTimeout, resolvesWithin, raceWithAbort } from '../../lib/timeout.js';
import { TRIAL_PERIOD_MS } from '../../model/service/monitor.js';
import { makeReadyCheck } from '../../proto/blank.js';
import type { Task, TaskStatus } from '../../proto/types.js';
import type { ContainerDetails } from '../engine/engine.js';
import type { ConcurrencyLimiter } from '../task/concurrency-limiter.js';
import type { ReadinessCheckerDeps, ProbeTarget } from './checker.js';
import { waitUntilListening } from './listening.js';

export interface QuickCheckerDeps extends ReadinessCheckerDeps {
  /** Limits the number of concurrent checks. Shared by all tasks of the node. */
  checkLimiter: ConcurrencyLimiter;
}

/**
 * `unconfirmed`: the task counts as running because a quick check has passed, but the engine has not reported it
 * healthy yet. `head_start`: how long the task was unconfirmed. `passed_quick_checks`: the checks at the end of the
 * trial have passed.
 */
export type QuickCheckStatus = Pick<TaskStatus, 'unconfirmed' | 'head_start' | 'passed_quick_checks'>;

/**
 * The delays between the checks at a task's start. There are few checks, since a program may rate-limit its health
 * endpoint. Together they cover most of the time for which the reverse proxy holds requests while no task is ready.
 */
const RETRY_DELAYS: readonly Millis[] = [1_000, 2_000, 5_000, 12_000, 25_000];
/** A check that hangs stops counting toward the node's limit of concurrent checks after this time. */
const LIMITER_RELEASE_MS: Millis = 3_000;

export class QuickChecker {
  readonly #deps: QuickCheckerDeps;
  readonly #onChange: () => void;
  /** Aborted when the task's health no longer depends on these checks. */
  readonly #startupController = new AbortController();
  readonly #stopController = new AbortController();
  /**
   * Kills a running check. A last resort, since killing a check that loops can leave orphan processes
   * (exec/interrupt.ts).
   */
  readonly #killController = new AbortController();
  #status: QuickCheckStatus;
  /** The checks to run at the end of the trial. Undefined until `start`. */
  #targets: ProbeTarget[] | undefined;
  /** Whether a quick check has passed, and the regular health check has not yet. */
  #isHealthyByQuickCheckOnly: boolean;
  /** When the task began to run, on the monotonic clock. */
  #runningSince: Millis | undefined;
  #runningProbe: Promise<unknown> | undefined;
  #loop = Promise.resolve();

  /** `status` is the task's last status. A task that ran before a restart of the daemon gets no further quick check. */
  constructor(deps: QuickCheckerDeps, status: TaskStatus, onChange: () => void) {
    const { unconfirmed, head_start, passed_quick_checks } = status;
    this.#deps = deps;
    this.#onChange = onChange;
    this.#status = { unconfirmed, head_start, passed_quick_checks };
    this.#isHealthyByQuickCheckOnly = unconfirmed;
    if (status.state === 'running')
      this.#runningSince = deps.clock.monotonic() - Math.max(0, deps.clock.now() - parseTime(status.timestamp));
  }

  get status(): QuickCheckStatus {
    return this.#status;
  }
  /** Returns the container as healthy if a quick check has passed while the engine still reports it as starting. */
  withEffectiveHealth(container: ContainerDetails): ContainerDetails {
    return container.health === 'starting' && this.#isHealthyByQuickCheckOnly
      ? { ...container, health: 'healthy' }
      : container;
  }

  /**
   * Starts checking a running container, if the leader has enabled quick checks for the task. `task.quick_checks` is
   * 'never', 'after_trial' (only after the trial period) or 'from_start' (during startup too). Later calls do nothing.
   */
  start(task: Task, { id, pid, health, check }: ContainerDetails, readinessTarget: ProbeTarget | undefined): void {
    if (task.quick_checks === 'never' || this.#targets || this.#runningSince !== undefined) return;
    if (health !== 'none' && !check) return;
    const healthTarget = check && {
      check: makeReadyCheck({ command: check.command, timeout: check.timeout }),
      containerId: id,
      addresses: [],
    };
    this.#targets = [healthTarget, readinessTarget].filter((target) => target !== undefined);
    if (healthTarget && task.quick_checks === 'from_start')
      this.#loop = this.#checkDuringStartup(task, pid, healthTarget);
  }
  /** Must be called once the regular health check has passed. */
  markConfirmed(): void {
    this.#startupController.abort();
    this.#isHealthyByQuickCheckOnly = false;
    if (!this.#status.unconfirmed || this.#runningSince === undefined) return;
    const head_start = millisToNanos(Math.ceil(this.#deps.clock.monotonic() - this.#runningSince));
    this.#status = { ...this.#status, unconfirmed: false, head_start };
  }
  /** Must be called before the task is first reported as running. */
  markRunning(): void {
    this.#runningSince = this.#deps.clock.monotonic();
    this.#status = { ...this.#status, unconfirmed: this.#isHealthyByQuickCheckOnly };
    const targets = this.#targets;
    if (targets?.length) this.#loop = this.#loop.then(() => this.#checkAfterTrialPeriod(targets));
  }
  /** Stops the checks permanently, and keeps the last status. */
  async stop(): Promise<void> {
    this.#startupController.abort();
    this.#stopController.abort();
    if (this.#runningProbe) await resolvesWithin(this.#deps.clock, limits.quick_check_end_ms, this.#runningProbe);
    this.#killController.abort();
    await this.#loop;
  }

  async #checkDuringStartup(task: Task, pid: number, health: ProbeTarget): Promise<void> {
    const { signal } = this.#startupController;
    await waitUntilListening(this.#deps, task, pid, signal);
    for (let failures = 0; !(await this.#runCheck(health, signal)); failures++) {
      const delay = RETRY_DELAYS[failures];
      if (delay === undefined || signal.aborted) return;
      await pause(this.#deps.clock, delay, signal);
    }
    this.#isHealthyByQuickCheckOnly = !signal.aborted;
    this.#onChange();
  }
  async #checkAfterTrialPeriod(targets: readonly ProbeTarget[]): Promise<void> {
    const { signal } = this.#stopController;
    await pause(this.#deps.clock, TRIAL_PERIOD_MS, signal);
    for (const target of targets) if (!(await this.#runCheck(target, signal))) return;
    this.#status = { ...this.#status, passed_quick_checks: true };
    this.#onChange();
  }
  /**
   * Runs one check, and returns whether it has passed. An HTTP check (one with a `path`) runs at once. Other checks
   * queue in the node's concurrency limiter, and are skipped if the signal is aborted meanwhile.
   */
  async #runCheck(target: ProbeTarget, signal: AbortSignal): Promise<boolean> {
    const { probes, clock, checkLimiter } = this.#deps;
    const timeout = { ms: nanosToMillis(target.check.timeout), signal: this.#killController.signal };
    const run = async (): Promise<boolean> => {
      if (signal.aborted) return false;
      const probing = runWithTimeout(clock, timeout, probes.createProbe(target));
      this.#runningProbe = probing;
      return (await probing) === 'passed';
    };
    if (target.check.path !== '') return run();
    const start = async (): Promise<{ verdict: Promise<boolean> }> => {
      const hasPassed = run();
      await resolvesWithin(clock, LIMITER_RELEASE_MS, hasPassed);
      return { verdict: hasPassed };
    };
    try {
      const started = checkLimiter.run(start, { urgent: this.#runningSince === undefined });
      return await raceWithAbort(
        started.then(({ verdict: hasPassed }) => hasPassed),
        this.#stopController.signal,
      );
    } catch (error) {
      if (!this.#stopController.signal.aborted) throw error;
      return false;
    }
  }
}

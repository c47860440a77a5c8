/**
 * Runs "quick checks": a few extra runs of a new task's checks, ahead of their regular interval. The checks at the
 * start let the task serve before the engine's first health check. The check at the end of the task's trial (its first
 * seconds of running) lets a deploy finish before the update's monitor period is over.
 *
 * Owns: the `QuickCheckStatus` fields of the task's status.
 * Never: fails a task, takes its traffic away, or counts toward `retries`. After a failure, only the regular checks
 * count.
 */
import { millisToNanos, nanosToMillis, parseTime, pause, type Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { inTime, resolvesWithin, unlessAborted } from '../../lib/within.js';
import { TRIAL_MS } from '../../model/service/monitor.js';
import { makeReadyCheck } from '../../proto/blank.js';
import type { Task, TaskStatus } from '../../proto/types.js';
import type { Container } from '../engine/engine.js';
import type { Gate } from '../task/gate.js';
import type { CheckerDeps, Target } from './checker.js';
import { untilListening } from './listening.js';

export interface QuickDeps extends CheckerDeps {
  /** Limits the number of concurrent checks. Shared by all tasks of the node. */
  checkGate: Gate;
}

/**
 * `unconfirmed`: the task runs because a quick check has passed, and the engine has not reported it healthy yet.
 * `head_start`: how long that lasted.
 */
export type QuickFacts = Pick<TaskStatus, 'unconfirmed' | 'head_start' | 'passed_quick_checks'>;

/**
 * The delays between the checks at a task's start. There are few checks, since a program may rate-limit its health
 * endpoint. Together they cover most of the time for which the proxy holds requests.
 */
const PAUSES: readonly Millis[] = [1_000, 2_000, 5_000, 12_000, 25_000];
/** A check that hangs releases its slot in the node's concurrency limiter after this time. */
const GATE_MS: Millis = 3_000;

export class QuickChecks {
  readonly #deps: QuickDeps;
  readonly #onChange: () => void;
  /** Aborted when the task's health no longer depends on these checks. */
  readonly #starting = new AbortController();
  readonly #stop = new AbortController();
  /**
   * Kills a running check. A last resort, since killing a check that loops can leave orphan processes
   * (exec/interrupt.ts).
   */
  readonly #kill = new AbortController();
  #facts: QuickFacts;
  /** The checks to run at the end of the trial. Undefined until `start`. */
  #targets: Target[] | undefined;
  /** Whether a quick check has passed, and the regular health check has not yet. */
  #isAhead: boolean;
  /** When the task began to run, on the monotonic clock. */
  #runsSince: Millis | undefined;
  #probing: Promise<unknown> | undefined;
  #running = Promise.resolve();

  /** `status` is the task's last status. A task that ran before a restart of the daemon gets no further quick check. */
  constructor(deps: QuickDeps, status: TaskStatus, onChange: () => void) {
    const { unconfirmed, head_start, passed_quick_checks } = status;
    this.#deps = deps;
    this.#onChange = onChange;
    this.#facts = { unconfirmed, head_start, passed_quick_checks };
    this.#isAhead = unconfirmed;
    if (status.state === 'running')
      this.#runsSince = deps.clock.monotonic() - Math.max(0, deps.clock.now() - parseTime(status.timestamp));
  }

  get facts(): QuickFacts {
    return this.#facts;
  }
  /** Returns the container as healthy if a quick check has passed while the engine still reports it as starting. */
  judged(container: Container): Container {
    return container.health === 'starting' && this.#isAhead ? { ...container, health: 'healthy' } : container;
  }

  /**
   * Starts checking a running container, if the leader has enabled quick checks for the task. Later calls do nothing.
   */
  begin(task: Task, { id, pid, health, check }: Container, ready: Target | undefined): void {
    if (task.quick_checks === 'never' || this.#targets || this.#runsSince !== undefined) return;
    if (health !== 'none' && !check) return;
    const own = check && {
      check: makeReadyCheck({ command: check.command, timeout: check.timeout }),
      containerId: id,
      addresses: [],
    };
    this.#targets = [own, ready].filter((target) => target !== undefined);
    if (own && task.quick_checks === 'from_start') this.#running = this.#checkStart(task, pid, own);
  }
  /** Must be called once the regular health check has passed. */
  noteConfirmed(): void {
    this.#starting.abort();
    this.#isAhead = false;
    if (!this.#facts.unconfirmed || this.#runsSince === undefined) return;
    const head_start = millisToNanos(Math.ceil(this.#deps.clock.monotonic() - this.#runsSince));
    this.#facts = { ...this.#facts, unconfirmed: false, head_start };
  }
  /** Must be called before the task is first reported as running. */
  noteRunning(): void {
    this.#runsSince = this.#deps.clock.monotonic();
    this.#facts = { ...this.#facts, unconfirmed: this.#isAhead };
    const targets = this.#targets;
    if (targets?.length) this.#running = this.#running.then(() => this.#checkTrial(targets));
  }
  /** Stops the checks permanently, and keeps the last status. */
  async end(): Promise<void> {
    this.#starting.abort();
    this.#stop.abort();
    if (this.#probing) await resolvesWithin(this.#deps.clock, limits.quick_check_end_ms, this.#probing);
    this.#kill.abort();
    await this.#running;
  }

  async #checkStart(task: Task, pid: number, health: Target): Promise<void> {
    const { signal } = this.#starting;
    await untilListening(this.#deps, task, pid, signal);
    for (let failures = 0; !(await this.#passes(health, signal)); failures++) {
      const ms = PAUSES[failures];
      if (ms === undefined || signal.aborted) return;
      await pause(this.#deps.clock, ms, signal);
    }
    this.#isAhead = !signal.aborted;
    this.#onChange();
  }
  async #checkTrial(targets: readonly Target[]): Promise<void> {
    const { signal } = this.#stop;
    await pause(this.#deps.clock, TRIAL_MS, signal);
    for (const target of targets) if (!(await this.#passes(target, signal))) return;
    this.#facts = { ...this.#facts, passed_quick_checks: true };
    this.#onChange();
  }
  /** Runs one check, and returns whether it has passed. Skips the check if the signal is aborted while it is queued. */
  async #passes(target: Target, signal: AbortSignal): Promise<boolean> {
    const { probes, clock, checkGate } = this.#deps;
    const limit = { ms: nanosToMillis(target.check.timeout), signal: this.#kill.signal };
    const run = async (): Promise<boolean> => {
      if (signal.aborted) return false;
      const probing = inTime(clock, limit, probes.check(target));
      this.#probing = probing;
      return (await probing) === 'passed';
    };
    if (target.check.path !== '') return run();
    const start = async (): Promise<{ verdict: Promise<boolean> }> => {
      const verdict = run();
      await resolvesWithin(clock, GATE_MS, verdict);
      return { verdict };
    };
    try {
      const started = checkGate.run(start, { urgent: this.#runsSince === undefined });
      return await unlessAborted(
        started.then(({ verdict }) => verdict),
        this.#stop.signal,
      );
    } catch (error) {
      if (!this.#stop.signal.aborted) throw error;
      return false;
    }
  }
}

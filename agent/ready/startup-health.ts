/**
 * Tracks a starting container until its health check passes for the first time. Until then, the agent overrides the
 * health that the engine reports in two cases:
 * - The managers have granted the task time beyond the check's start period (`extra_start_time`). While that time
 *   lasts, "unhealthy" counts as "starting".
 * - An old engine does not support the check's `start_interval`, so the agent runs the frequent early checks itself.
 *
 * This class only computes the container's effective health. The caller reports the task's status, or stops the task.
 */
import { millisToNanos, nanosToMillis, pause, type Millis, type Nanos } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { runWithTimeout } from '../../lib/timeout.js';
import { makeReadyCheck } from '../../proto/blank.js';
import type { Task, TaskStatus } from '../../proto/types.js';
import { DEFAULT_START_INTERVAL, type ContainerDetails, type ContainerHealthCheck } from '../engine/engine.js';
import type { ReadinessCheckerDeps } from './checker.js';
import { waitUntilListening } from './listening.js';

type StartupPhase =
  | { is: 'starting' }
  /**
   * The engine has reported the container unhealthy at the monotonic time `since`, but the task has extra start time
   * left. Once that time is used up, the phase is `overdue`.
   */
  | { is: 'overrunning'; since: Millis }
  | { is: 'overdue' }
  | { is: 'passed'; overrun: Nanos };

export class StartupHealthTracker {
  readonly #deps: ReadinessCheckerDeps;
  readonly #onChange: () => void;
  readonly #stopController = new AbortController();
  #phase: StartupPhase;
  #probing: Promise<void> | undefined;
  #cancelTimer = (): void => undefined;

  /**
   * `status` is the task's last status. After a restart of the daemon, a starting task gets its full time again.
   * `status.unconfirmed` means that the task was reported as running before its regular health check had passed, and
   * `start_overrun` is the extra time that it has used.
   */
  constructor(deps: ReadinessCheckerDeps, status: TaskStatus, onChange: () => void) {
    this.#deps = deps;
    this.#onChange = onChange;
    const hasPassed = (status.state === 'running' && !status.unconfirmed) || status.start_overrun > 0;
    this.#phase = hasPassed ? { is: 'passed', overrun: status.start_overrun } : { is: 'starting' };
  }

  get hasPassed(): boolean {
    return this.#phase.is === 'passed';
  }
  /** How much of its extra start time the task needed. */
  get overrun(): Nanos {
    return this.#phase.is === 'passed' ? this.#phase.overrun : 0;
  }
  /** Returns the container with its effective health in place of the engine's. */
  withEffectiveHealth(container: ContainerDetails): ContainerDetails {
    const { is } = this.#phase;
    if (is === 'passed' && container.health === 'starting') return { ...container, health: 'healthy' };
    if (is === 'overrunning' && container.health === 'unhealthy') return { ...container, health: 'starting' };
    return container;
  }

  /**
   * Must be called with each inspection of the running container. If the engine reports no `startInterval` (0) for a
   * check with a start period, this starts the agent's own early checks.
   */
  observe(task: Task, container: ContainerDetails): void {
    const { health, check } = container;
    if (this.#stopController.signal.aborted) return;
    if (health === 'healthy') this.#markPassed();
    if (this.#phase.is !== 'starting') return;
    if (health === 'unhealthy') return this.#startOverrun(nanosToMillis(task.extra_start_time));
    if (check?.startInterval === 0 && check.startPeriod > 0) this.#probing ??= this.#probe(task, container, check);
  }
  /** Stops all timers and checks permanently. Resolves when no check is running. */
  async stop(): Promise<void> {
    this.#stopController.abort();
    this.#cancelTimer();
    await this.#probing;
  }

  #markPassed(): void {
    const phase = this.#phase;
    if (phase.is === 'passed') return;
    const overrun = phase.is === 'overrunning' ? Math.ceil(this.#deps.clock.monotonic() - phase.since) : 0;
    this.#phase = { is: 'passed', overrun: millisToNanos(overrun) };
    this.#cancelTimer();
  }
  #startOverrun(extraTime: Millis): void {
    const { clock } = this.#deps;
    this.#phase = extraTime > 0 ? { is: 'overrunning', since: clock.monotonic() } : { is: 'overdue' };
    if (extraTime <= 0) return;
    this.#cancelTimer = clock.after(extraTime, () => {
      this.#phase = { is: 'overdue' };
      this.#onChange();
    });
  }
  /** Runs the health check during the start period, as newer engines do. Failures are ignored. */
  async #probe(
    task: Task,
    { id, pid }: ContainerDetails,
    { command, timeout, startPeriod }: ContainerHealthCheck,
  ): Promise<void> {
    const { probes, clock } = this.#deps;
    const { signal } = this.#stopController;
    const { interval = 0, start_interval: configuredInterval = 0 } = task.spec.container_spec.healthcheck ?? {};
    const probeInterval = configuredInterval || DEFAULT_START_INTERVAL;
    if (interval > 0 && interval <= probeInterval) return;
    const deadline = clock.monotonic() + nanosToMillis(startPeriod);
    const probe = probes.createProbe({ check: makeReadyCheck({ command, timeout }), containerId: id, addresses: [] });
    const probeTimeout = {
      ms: nanosToMillis(timeout),
      createTimeoutError: () => new Error('the check is late'),
      signal,
    };
    const isStarting = (): boolean => this.#phase.is === 'starting' && !signal.aborted;
    // Unless the user has set a start interval, wait until the program listens on a port before the first check, since
    // a check that runs too early can do harm.
    const listenTimeout = { ms: limits.listener_wait_ms, signal };
    const listening =
      configuredInterval > 0
        ? Promise.resolve()
        : runWithTimeout(clock, listenTimeout, (timeoutSignal) =>
            waitUntilListening(this.#deps, task, pid, timeoutSignal),
          );
    do {
      await Promise.all([listening, pause(clock, nanosToMillis(probeInterval), signal)]);
      if (isStarting() && (await runWithTimeout(clock, probeTimeout, probe)) === 'passed' && isStarting()) {
        this.#markPassed();
        this.#onChange();
      }
    } while (isStarting() && clock.monotonic() < deadline);
  }
}

/**
 * Tracks a starting container until its health check passes for the first time. Until then, the agent may override the
 * health that the engine reports: the task may have extra start time, and an old engine applies no start interval, so
 * the agent runs the check itself.
 *
 * Owns: the container's effective health. Never: reports a status or stops anything. The task's runner does that, as
 * task/step.ts decides.
 */
import { millisToNanos, nanosToMillis, pause, type Millis, type Nanos } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { inTime } from '../../lib/within.js';
import { makeReadyCheck } from '../../proto/blank.js';
import type { Task, TaskStatus } from '../../proto/types.js';
import { DEFAULT_START_INTERVAL, type Container, type ContainerCheck } from '../engine/engine.js';
import type { CheckerDeps } from './checker.js';
import { untilListening } from './listening.js';

type Phase =
  | { is: 'starting' }
  /** The engine has reported the container unhealthy, but the task has extra start time left. `since` is monotonic. */
  | { is: 'overrunning'; since: Millis }
  | { is: 'overdue' }
  | { is: 'passed'; overrun: Nanos };

export class FirstHealth {
  readonly #deps: CheckerDeps;
  readonly #onChange: () => void;
  readonly #stop = new AbortController();
  #phase: Phase;
  #probing: Promise<void> | undefined;
  #cancelTimer = (): void => undefined;

  /** `status` is the task's last status. After a restart of the daemon, a starting task gets its full time again. */
  constructor(deps: CheckerDeps, status: TaskStatus, onChange: () => void) {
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
  judged(container: Container): Container {
    const { is } = this.#phase;
    if (is === 'passed' && container.health === 'starting') return { ...container, health: 'healthy' };
    if (is === 'overrunning' && container.health === 'unhealthy') return { ...container, health: 'starting' };
    return container;
  }

  /** Must be called with each inspection of the running container. */
  note(task: Task, container: Container): void {
    const { health, check } = container;
    if (this.#stop.signal.aborted) return;
    if (health === 'healthy') this.#pass();
    if (this.#phase.is !== 'starting') return;
    if (health === 'unhealthy') return this.#overrun(nanosToMillis(task.extra_start_time));
    if (check?.startInterval === 0 && check.startPeriod > 0) this.#probing ??= this.#probe(task, container, check);
  }
  /** Stops all timers and checks permanently. Resolves when no check is running. */
  async end(): Promise<void> {
    this.#stop.abort();
    this.#cancelTimer();
    await this.#probing;
  }

  #pass(): void {
    const phase = this.#phase;
    if (phase.is === 'passed') return;
    const overrun = phase.is === 'overrunning' ? Math.ceil(this.#deps.clock.monotonic() - phase.since) : 0;
    this.#phase = { is: 'passed', overrun: millisToNanos(overrun) };
    this.#cancelTimer();
  }
  #overrun(extra: Millis): void {
    const { clock } = this.#deps;
    this.#phase = extra > 0 ? { is: 'overrunning', since: clock.monotonic() } : { is: 'overdue' };
    if (extra <= 0) return;
    this.#cancelTimer = clock.after(extra, () => {
      this.#phase = { is: 'overdue' };
      this.#onChange();
    });
  }
  /** Runs the health check during the start period, as newer engines do. Failures are ignored. */
  async #probe(task: Task, { id, pid }: Container, { command, timeout, startPeriod }: ContainerCheck): Promise<void> {
    const { probes, clock } = this.#deps;
    const { signal } = this.#stop;
    const { interval = 0, start_interval: written = 0 } = task.spec.container_spec.healthcheck ?? {};
    const every = written || DEFAULT_START_INTERVAL;
    if (interval > 0 && interval <= every) return;
    const end = clock.monotonic() + nanosToMillis(startPeriod);
    const probe = probes.check({ check: makeReadyCheck({ command, timeout }), containerId: id, addresses: [] });
    const limit = { ms: nanosToMillis(timeout), late: () => new Error('the check is late'), signal };
    const isWanted = (): boolean => this.#phase.is === 'starting' && !signal.aborted;
    // Unless the user has set a start interval, wait until the program listens, since an early check can do harm.
    const patience = { ms: limits.listener_wait_ms, signal };
    const listening =
      written > 0 ? Promise.resolve() : inTime(clock, patience, (late) => untilListening(this.#deps, task, pid, late));
    do {
      await Promise.all([listening, pause(clock, nanosToMillis(every), signal)]);
      if (isWanted() && (await inTime(clock, limit, probe)) === 'passed' && isWanted()) {
        this.#pass();
        this.#onChange();
      }
    } while (isWanted() && clock.monotonic() < end);
  }
}

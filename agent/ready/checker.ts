/**
 * Repeats the readiness check of one running container, one check at a time.
 *
 * Owns: the current readiness, which readiness.ts computes. Never: reports a status or stops anything. The task's
 * runner does that, as task/step.ts decides.
 */
import { nanosToMillis, pause, type Clock, type Millis } from '../../lib/clock.js';
import { inTime } from '../../lib/within.js';
import { completeCheck, usualPorts } from '../../model/service/ready-check.js';
import type { TextRedactor } from '../../model/variables/redact.js';
import type { HostPort } from '../../proto/rpc/address.js';
import type { QueuedConnection } from '../../proto/rpc/tcp-table.js';
import type { ReadyCheck, Task, TaskStatus } from '../../proto/types.js';
import type { Container } from '../engine/engine.js';
import type { RuntimeMonitor } from '../engine/runtime-monitor.js';
import { answered, readinessOf, READY, type ProbeResult, type Readiness, type Verdict } from './readiness.js';

/** The container to probe, and how to probe it. */
export interface Target {
  /** The check, with all defaults filled in. */
  check: ReadyCheck;
  containerId: string;
  /** Where this host reaches the container. */
  addresses: readonly string[];
}

/**
 * Runs one check. The check fails as soon as the signal is aborted, since that means a timeout. Resolves to undefined
 * if the engine is unavailable, since the check then says nothing about the task. Never rejects.
 */
export type Probe = (signal: AbortSignal) => Promise<ProbeResult | undefined>;

/** The ways in which a host can probe its containers. No method rejects. */
export interface Probes {
  /** `redact` is applied to the container's response or output. */
  check(target: Target, redact?: TextRedactor): Probe;
  /** Whether a TCP connection is accepted before the signal is aborted. */
  accepts(to: HostPort, signal: AbortSignal): Promise<boolean>;
  /** The listening TCP sockets in the network namespace of a process, as far as this host can see them. */
  listeners(pid: number): Promise<HostPort[]>;
  /** The incoming TCP connections in the network namespace of a process that are still waiting for their program. */
  listQueuedConnections(pid: number): Promise<QueuedConnection[]>;
}

export interface CheckerDeps {
  probes: Probes;
  runtime?: RuntimeMonitor | undefined;
  clock: Clock;
}

/**
 * An update waits for each task's first successful check. So until then, the delay between checks is a share of the
 * time since the start, within bounds.
 */
const STARTING = { share: 0.1, least: 100, most: 1_000 };
const startingPause = (elapsed: Millis): Millis =>
  Math.min(Math.max(elapsed * STARTING.share, STARTING.least), STARTING.most);

export class Checker {
  readonly #deps: CheckerDeps;
  readonly #onChange: () => void;
  readonly #stop = new AbortController();
  #readiness: Readiness | undefined;
  #target: Target | undefined;
  #running = Promise.resolve();

  constructor(deps: CheckerDeps, onChange: () => void) {
    this.#deps = deps;
    this.#onChange = onChange;
  }

  get verdict(): Verdict {
    return this.#readiness ?? READY;
  }
  /** Undefined until the checks have begun. */
  get target(): Target | undefined {
    return this.#target;
  }
  /** Starts checking a running container, if its task has a readiness check. Later calls do nothing. */
  begin(
    { spec, ports, route_ports }: Task,
    status: TaskStatus,
    container: Container,
    addresses: readonly string[],
  ): void {
    if (!spec.ready || this.#readiness) return;
    this.#readiness = readinessOf(status, this.#deps.clock.monotonic());
    const check = completeCheck(spec.ready, usualPorts(ports, route_ports));
    this.#target = { check, containerId: container.id, addresses };
    this.#running = this.#run(this.#target, this.#readiness, status.state !== 'running');
  }
  /** Stops the checks permanently, and keeps the last status. Resolves when no check is running. */
  end(): Promise<void> {
    this.#stop.abort();
    return this.#running;
  }

  async #run(target: Target, first: Readiness, isStarting: boolean): Promise<void> {
    const { probes, clock } = this.#deps;
    const { signal } = this.#stop;
    const { check } = target;
    const probe = probes.check(target);
    const limit = { ms: nanosToMillis(check.timeout), late: () => new Error('the check is late'), signal };
    const interval = nanosToMillis(check.interval);
    for (let before = first; !signal.aborted;) {
      const startedAt = clock.monotonic();
      let answer = await inTime(clock, limit, probe);
      const isFailedCommand = before.isReady && typeof answer === 'object' && check.command.length > 0;
      if (isFailedCommand && !signal.aborted && (await this.#hasRuntimeStalled(startedAt))) answer = undefined;
      if (signal.aborted) return;
      const after = answer ? answered(before, answer, check, clock.monotonic()) : before;
      this.#readiness = after;
      if (differ(before, after)) this.#onChange();
      before = after;
      isStarting &&= !after.isReady;
      const sooner = isStarting ? startingPause(clock.monotonic() - first.since) : Infinity;
      await pause(clock, Math.min(interval, sooner), signal);
    }
  }
  /** A check command that failed because the container runtime stalled must not take the task out of service. */
  async #hasRuntimeStalled(since: Millis): Promise<boolean> {
    const { runtime, clock } = this.#deps;
    return runtime !== undefined && !(await runtime.hasBeenResponsiveFor(clock.monotonic() - since));
  }
}

const differ = (a: Verdict, b: Verdict): boolean =>
  a.isReady !== b.isReady || a.why !== b.why || (a.overdue === undefined) !== (b.overdue === undefined);

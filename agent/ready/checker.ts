/**
 * Repeats the readiness check of one running container, one check at a time.
 *
 * This class only tracks whether the container is ready, and calls `onChange` when that changes. The caller reports the
 * task's status, or stops the task.
 */
import { nanosToMillis, pause, type Clock, type Millis } from '../../lib/clock.js';
import { runWithTimeout } from '../../lib/timeout.js';
import { withReadyDefaults, listCandidatePorts } from '../../model/service/ready-check.js';
import type { TextRedactor } from '../../model/variables/redact.js';
import type { HostPort } from '../../proto/rpc/address.js';
import type { QueuedConnection } from '../../proto/rpc/tcp-table.js';
import type { ReadyCheck, Task, TaskStatus } from '../../proto/types.js';
import type { ContainerDetails } from '../engine/engine.js';
import type { RuntimeStatus } from '../engine/runtime-monitor.js';
import {
  applyProbeResult,
  restoreReadiness,
  READY,
  type ReadinessProbeResult,
  type ReadinessState,
  type ReadinessStatus,
} from './readiness.js';

/** The container to probe, and how to probe it. */
export interface ProbeTarget {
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
export type ReadinessProbe = (signal: AbortSignal) => Promise<ReadinessProbeResult | undefined>;

/** The ways in which a host can probe its containers. No method rejects. */
export interface ContainerProbes {
  /** `redact` is applied to the container's response or output. */
  createProbe(target: ProbeTarget, redact?: TextRedactor): ReadinessProbe;
  /** Whether a TCP connection is accepted before the signal is aborted. */
  acceptsConnections(to: HostPort, signal: AbortSignal): Promise<boolean>;
  /** The listening TCP sockets in the network namespace of a process, as far as this host can see them. */
  listListeners(pid: number): Promise<HostPort[]>;
  /** The incoming TCP connections in the network namespace of a process that are still waiting for their program. */
  listQueuedConnections(pid: number): Promise<QueuedConnection[]>;
}

export interface ReadinessCheckerDeps {
  probes: ContainerProbes;
  runtime: RuntimeStatus;
  clock: Clock;
}

/**
 * A rolling update waits for each task's first successful check, so a starting task is checked more often than its
 * interval says. The delay between those checks is a fraction of the time since the start, between `least` and `most`
 * milliseconds.
 */
const STARTUP_DELAY = { share: 0.1, least: 100, most: 1_000 };
const computeStartupDelay = (elapsed: Millis): Millis =>
  Math.min(Math.max(elapsed * STARTUP_DELAY.share, STARTUP_DELAY.least), STARTUP_DELAY.most);

export class ReadinessChecker {
  readonly #deps: ReadinessCheckerDeps;
  readonly #onChange: () => void;
  readonly #stopController = new AbortController();
  #readiness: ReadinessState | undefined;
  #target: ProbeTarget | undefined;
  #loop = Promise.resolve();

  constructor(deps: ReadinessCheckerDeps, onChange: () => void) {
    this.#deps = deps;
    this.#onChange = onChange;
  }

  get status(): ReadinessStatus {
    return this.#readiness ?? READY;
  }
  /** Undefined until the checks have begun. */
  get target(): ProbeTarget | undefined {
    return this.#target;
  }
  /**
   * Starts checking a running container, if its task has a readiness check. Later calls do nothing. `route_ports` are
   * the ports to which the reverse proxy sends requests. They and the published ports supply the default port of an
   * HTTP check.
   */
  start(
    { spec, ports, route_ports }: Task,
    status: TaskStatus,
    container: ContainerDetails,
    addresses: readonly string[],
  ): void {
    if (!spec.ready || this.#readiness) return;
    this.#readiness = restoreReadiness(status, this.#deps.clock.monotonic());
    const check = withReadyDefaults(spec.ready, listCandidatePorts(ports, route_ports));
    this.#target = { check, containerId: container.id, addresses };
    this.#loop = this.#run(this.#target, this.#readiness, status.state !== 'running');
  }
  /** Stops the checks permanently, and keeps the last status. Resolves when no check is running. */
  stop(): Promise<void> {
    this.#stopController.abort();
    return this.#loop;
  }

  async #run(target: ProbeTarget, initial: ReadinessState, isStarting: boolean): Promise<void> {
    const { probes, clock } = this.#deps;
    const { signal } = this.#stopController;
    const { check } = target;
    const probe = probes.createProbe(target);
    const timeout = {
      ms: nanosToMillis(check.timeout),
      createTimeoutError: () => new Error('the check is late'),
      signal,
    };
    const interval = nanosToMillis(check.interval);
    for (let before = initial; !signal.aborted;) {
      const startedAt = clock.monotonic();
      let result = await runWithTimeout(clock, timeout, probe);
      /** A result that is an object describes a failure. */
      const isFailedCommand = before.isReady && typeof result === 'object' && check.command.length > 0;
      if (isFailedCommand && !signal.aborted && (await this.#hasRuntimeStalled(startedAt))) result = undefined;
      if (signal.aborted) return;
      const after = result ? applyProbeResult(before, result, check, clock.monotonic()) : before;
      this.#readiness = after;
      if (hasChanged(before, after)) this.#onChange();
      before = after;
      isStarting &&= !after.isReady;
      const startupDelay = isStarting ? computeStartupDelay(clock.monotonic() - initial.since) : Infinity;
      await pause(clock, Math.min(interval, startupDelay), signal);
    }
  }
  /** A check command that failed because the container runtime stalled must not take the task out of service. */
  async #hasRuntimeStalled(since: Millis): Promise<boolean> {
    const { runtime, clock } = this.#deps;
    return !(await runtime.hasBeenResponsiveFor(clock.monotonic() - since));
  }
}

/**
 * Whether the status differs in a way that must be reported. `message` is the reason for not being ready. `overdue` is
 * set if the task has not become ready within its start period.
 */
const hasChanged = (a: ReadinessStatus, b: ReadinessStatus): boolean =>
  a.isReady !== b.isReady || a.message !== b.message || (a.overdue === undefined) !== (b.overdue === undefined);

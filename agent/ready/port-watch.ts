/**
 * Waits until the routed ports of a new task accept connections, if the task has neither a health check nor a readiness
 * check. Routed ports are the ports to which the reverse proxy sends requests. A port that has accepted once is not
 * probed again.
 *
 * This class never stops a task, since no user has asked for this check, and the start may be a long migration.
 */
import { pause, type Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { getTaskReason } from '../../model/reasons.js';
import { listAwaitedPorts } from '../../model/stack/copy-ports.js';
import type { Task, TaskStatus } from '../../proto/types.js';
import type { ContainerDetails } from '../engine/engine.js';
import type { ReadinessCheckerDeps } from './checker.js';
import { findOpenPorts, computePortPollDelay, explainClosedPort } from './ports.js';

export interface PortWaitStatus {
  /**
   * `unknown`: the first probe is still running. `overdue`: the ports have stayed closed for too long, but the wait
   * continues. `over`: the wait is over, and the task may be reported as running.
   */
  state: 'unknown' | 'waiting' | 'overdue' | 'over';
  /** A message about a port that is still closed. "" if all ports are open, or the task has only just started. */
  message: string;
}

export const NO_PORT_WAIT: PortWaitStatus = { state: 'over', message: '' };

export class RoutedPortWatcher {
  readonly #deps: ReadinessCheckerDeps;
  readonly #getTask: () => Task;
  readonly #onChange: () => void;
  readonly #stopController = new AbortController();
  #status = NO_PORT_WAIT;
  #loop: Promise<void> | undefined;

  /** `getTask` returns the latest version of the task, since routes can change without a restart. */
  constructor(deps: ReadinessCheckerDeps, getTask: () => Task, onChange: () => void) {
    this.#deps = deps;
    this.#getTask = getTask;
    this.#onChange = onChange;
  }

  get status(): PortWaitStatus {
    return this.#status;
  }
  /**
   * Starts probing a running container, if the managers have enabled that for its task (`checks_ports`), and it has
   * neither a readiness check (`spec.ready`) nor a health check. Later calls do nothing.
   */
  start(status: TaskStatus, { health, pid }: ContainerDetails): void {
    const { checks_ports, spec } = this.#getTask();
    if (this.#loop || !checks_ports || spec.ready || health !== 'none') return;
    this.#status = restorePortWait(status);
    if (!isProbingFinished(this.#status)) this.#loop = this.#run(pid);
  }
  /** Stops the probes permanently. Resolves when no probe is running. */
  async stop(): Promise<void> {
    this.#stopController.abort();
    await this.#loop;
  }

  /**
   * Probes until all routed ports are open. Once one port is open, the task waits only a limited time for the others,
   * so that one dead route does not take down the rest.
   */
  async #run(pid: number): Promise<void> {
    const { clock, probes } = this.#deps;
    const { signal } = this.#stopController;
    const startedAt = clock.monotonic();
    const getAge = (): Millis => clock.monotonic() - startedAt;
    /** For each open port: the container's age when the port first accepted a connection. */
    const openedAt = new Map<number, Millis>();
    const listClosedPorts = (): number[] => listAwaitedPorts(this.#getTask()).filter((port) => !openedAt.has(port));
    let explainedAt = 0;
    while (!signal.aborted) {
      for (const port of await findOpenPorts(this.#deps, this.#getTask(), listClosedPorts(), signal))
        openedAt.set(port, getAge());
      const [port] = listClosedPorts();
      if (port === undefined) return this.#setStatus(NO_PORT_WAIT);
      let { state, message } = this.#status;
      if (getAge() - explainedAt >= limits.ready_reason_ms) {
        explainedAt = getAge();
        message = explainClosedPort(port, await probes.listListeners(pid));
      }
      if (state === 'unknown') state = 'waiting';
      if (state === 'waiting' && getAge() >= limits.port_wait_ms) state = 'overdue';
      if (getAge() - Math.min(...openedAt.values()) >= limits.further_ports_wait_ms) state = 'over';
      this.#setStatus({ state, message });
      await pause(clock, computePortPollDelay(getAge()), signal);
    }
  }
  #setStatus(next: PortWaitStatus): void {
    if (next.state === this.#status.state && next.message === this.#status.message) return;
    this.#status = next;
    this.#onChange();
  }
}

/** Probing continues after the wait is over for as long as a port is closed, that is, while `why` has a message. */
const isProbingFinished = ({ state, message }: PortWaitStatus): boolean => state === 'over' && message === '';

/** Continues from the task's last status, so that a restart of the daemon changes nothing. */
function restorePortWait(status: TaskStatus): PortWaitStatus {
  const reason = getTaskReason(status);
  if (reason === 'port_overdue') return { state: 'overdue', message: status.err };
  return {
    state: status.state === 'running' ? 'over' : 'unknown',
    message: reason === 'port_closed' ? status.err : '',
  };
}

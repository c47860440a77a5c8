/**
 * Waits until the routed ports of a new task accept connections, if the task has neither a health check nor a readiness
 * check. Routed ports are the ports to which the reverse proxy sends requests. A port that has accepted once is not
 * probed again.
 *
 * Owns: the `PortWaitStatus`. Never: stops a task, since no user has asked for this check, and the start may be a long
 * migration.
 */
import { pause, type Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { taskReason } from '../../model/reasons.js';
import type { Task, TaskStatus } from '../../proto/types.js';
import type { Container } from '../engine/engine.js';
import type { CheckerDeps } from './checker.js';
import { openPorts, portPause, whyClosed } from './ports.js';

export interface PortWait {
  /** `unknown`: the first probe is still running. `over`: the wait is over, and the task may be reported as running. */
  is: 'unknown' | 'waiting' | 'overdue' | 'over';
  /** A message about a port that is still closed. "" if there is none, or the task has only just started. */
  why: string;
}

export const NO_WAIT: PortWait = { is: 'over', why: '' };

export class PortWatch {
  readonly #deps: CheckerDeps;
  readonly #task: () => Task;
  readonly #onChange: () => void;
  readonly #stop = new AbortController();
  #wait = NO_WAIT;
  #running: Promise<void> | undefined;

  /** `getTask` returns the latest version of the task, since routes can change without a restart. */
  constructor(deps: CheckerDeps, task: () => Task, onChange: () => void) {
    this.#deps = deps;
    this.#task = task;
    this.#onChange = onChange;
  }

  get wait(): PortWait {
    return this.#wait;
  }
  /** Starts probing a running container, if its task needs that. Later calls do nothing. */
  begin(status: TaskStatus, { health, pid }: Container): void {
    const { checks_ports, spec } = this.#task();
    if (this.#running || !checks_ports || spec.ready || health !== 'none') return;
    this.#wait = waitOf(status);
    if (!isSettled(this.#wait)) this.#running = this.#run(pid);
  }
  /** Stops the probes permanently. Resolves when no probe is running. */
  async end(): Promise<void> {
    this.#stop.abort();
    await this.#running;
  }

  async #run(pid: number): Promise<void> {
    const { clock, probes } = this.#deps;
    const { signal } = this.#stop;
    const began = clock.monotonic();
    const age = (): Millis => clock.monotonic() - began;
    /** For each open port: the container's age when the port first accepted a connection. */
    const opened = new Map<number, Millis>();
    const closed = (): number[] => this.#task().route_ports.filter((port) => !opened.has(port));
    let explainedAt = 0;
    while (!signal.aborted) {
      for (const port of await openPorts(this.#deps, this.#task(), closed(), signal)) opened.set(port, age());
      const [port] = closed();
      if (port === undefined) return this.#set(NO_WAIT);
      let { is, why } = this.#wait;
      if (age() - explainedAt >= limits.ready_reason_ms) {
        explainedAt = age();
        why = whyClosed(port, await probes.listeners(pid));
      }
      if (is === 'unknown') is = 'waiting';
      if (is === 'waiting' && age() >= limits.port_wait_ms) is = 'overdue';
      if (age() - Math.min(...opened.values()) >= limits.further_ports_wait_ms) is = 'over';
      this.#set({ is, why });
      await pause(clock, portPause(age()), signal);
    }
  }
  #set(wait: PortWait): void {
    if (wait.is === this.#wait.is && wait.why === this.#wait.why) return;
    this.#wait = wait;
    this.#onChange();
  }
}

const isSettled = ({ is, why }: PortWait): boolean => is === 'over' && why === '';

/** Continues from the task's last status, so that a restart of the daemon changes nothing. */
function waitOf(status: TaskStatus): PortWait {
  const reason = taskReason(status);
  if (reason === 'port_overdue') return { is: 'overdue', why: status.err };
  return { is: status.state === 'running' ? 'over' : 'unknown', why: reason === 'port_closed' ? status.err : '' };
}

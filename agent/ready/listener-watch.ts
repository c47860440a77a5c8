/**
 * Reports when a task without any check begins to listen, so that the requests that wait for its service are released
 * only then, and a test can judge its copy of a stack. It changes nothing else about the task.
 */
import { limits } from '../../lib/limits.js';
import { listOriginalPorts } from '../../model/stack/copy-ports.js';
import type { Task, TaskStatus } from '../../proto/types.js';
import type { ContainerDetails } from '../engine/engine.js';
import type { ReadinessCheckerDeps } from './checker.js';
import { waitForOpenPorts, waitUntilListening } from './listening.js';

export class ListenerWatcher {
  readonly #deps: ReadinessCheckerDeps;
  readonly #onChange: () => void;
  readonly #stopController = new AbortController();
  #status: TaskStatus['listener'];
  #loop: Promise<void> | undefined;

  constructor(deps: ReadinessCheckerDeps, { listener }: TaskStatus, onChange: () => void) {
    this.#deps = deps;
    this.#status = listener;
    this.#onChange = onChange;
  }

  get status(): TaskStatus['listener'] {
    return this.#status;
  }
  /** Starts watching a running container, if the managers have asked for that. Later calls do nothing. */
  start(task: Task, { health, pid }: ContainerDetails): void {
    if (this.#loop || this.#status === 'open' || !task.reports_listener || task.spec.ready || health !== 'none') return;
    if (this.#status === 'unknown') this.#status = 'awaited';
    this.#loop = this.#run(task, pid);
  }
  /** Stops permanently, and keeps the last status. */
  async stop(): Promise<void> {
    this.#stopController.abort();
    await this.#loop;
  }

  async #run(task: Task, pid: number): Promise<void> {
    const { signal } = this.#stopController;
    const cancel = this.#deps.clock.after(limits.route_hold_ms, () => this.#setStatus('silent'));
    // One port of several says little: Gitea's sshd listens while the app still converts its data.
    const ports = listOriginalPorts(task);
    if (ports.length > 0) await waitForOpenPorts(this.#deps, task, { ports, count: new Set(ports).size }, signal);
    else await waitUntilListening(this.#deps, task, pid, signal);
    cancel();
    if (!signal.aborted) this.#setStatus('open');
  }
  #setStatus(status: TaskStatus['listener']): void {
    this.#status = status;
    this.#onChange();
  }
}

/**
 * The CLI's side of `swarm run`, which starts a one-off task. Long-polls the task's state. Each poll also renews the
 * task's lease, without which the managers remove the task (see manager/services/runs).
 */
import { sleep, type Millis } from '../../lib/clock.js';
import { hasCode, messageOf, SwarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { taskName } from '../../model/task/name.js';
import { isAtLeast } from '../../model/task/state.js';
import type { Task } from '../../proto/types.js';
import type { App } from '../app.js';

/** A normal start takes less than this, and prints no progress. */
const QUIET_MS: Millis = 2_000;
const RETRY_MS: Millis = 500;

export class Run {
  readonly #app: App;
  #task: Task;
  #waiters: (() => void)[] = [];
  /** Set when the task can no longer be followed. */
  #failure: Error | undefined;
  #wantsStart = false;
  #ending: Promise<void> | undefined;
  #interrupts = 0;
  readonly #closed = new AbortController();
  /** The last progress message. Undefined while it is too early to print progress. */
  #told: string | undefined;

  constructor(app: App, task: Task) {
    this.#app = app;
    this.#task = task;
    const cancel = app.io.clock.after(QUIET_MS, () => {
      this.#told = '';
      this.#tell();
    });
    this.#closed.signal.addEventListener('abort', cancel);
    this.#follow().catch((error: Error) => this.#fail(error));
  }

  get task(): Task {
    return this.#task;
  }
  get isInterrupted(): boolean {
    return this.#interrupts > 0;
  }

  /** Rejects if the task can no longer be followed. */
  async until(isMet: (task: Task) => boolean): Promise<Task> {
    while (!isMet(this.#task)) {
      if (this.#failure) throw this.#failure;
      await new Promise<void>((resolve) => this.#waiters.push(resolve));
    }
    return this.#task;
  }
  start(): void {
    this.#wantsStart = true;
    void Promise.allSettled([this.#ask()]); // after a failure, #follow retries
  }
  /** Stops the task. After a second interrupt, the command no longer waits for the task to exit. */
  interrupt(): void {
    void this.#end();
    if (++this.#interrupts > 1) this.#learn(gone(this.#task));
    else if (this.#task.status.state === 'running') this.#app.io.err(`Stopping ${taskName(this.#task)}.\n`);
  }
  async close(): Promise<void> {
    this.#closed.abort();
    await this.#end();
  }

  #end(): Promise<void> {
    const { cluster, io } = this.#app;
    return (this.#ending ??= cluster.endRun({ id: this.#task.id }, { readsOnly: true }).then(
      () => undefined,
      (error: unknown) => io.err(`Warning: ${messageOf(error)}. The swarm removes the task within a minute.\n`),
    ));
  }

  async #follow(): Promise<void> {
    const { clock } = this.#app.io;
    const { signal } = this.#closed;
    for (let heard = clock.monotonic(); !signal.aborted;) {
      try {
        await this.#ask();
        heard = clock.monotonic();
      } catch (error) {
        if (hasCode(error, 'NOT_FOUND')) return this.#learn(gone(this.#task));
        // The program does not need a leader, so an election must not end it.
        const mayPass = error instanceof SwarmError && (error.retryable || hasCode(error, 'RAFT_OUTCOME_UNKNOWN'));
        if (!mayPass || clock.monotonic() - heard > limits.run_lease_ms) throw error;
        await sleep(clock, RETRY_MS, signal);
      }
    }
  }
  async #ask(): Promise<void> {
    const request = { id: this.#task.id, seen: this.#task.version.index, start: this.#wantsStart };
    const options = { readsOnly: true, notice: '', timeoutMs: 3 * limits.run_renewal_ms };
    const task = await this.#app.cluster.followRun(request, options);
    if (task.version.index > this.#task.version.index) this.#learn(task);
  }

  #learn(task: Task): void {
    this.#task = task;
    this.#tell();
    for (const wake of this.#waiters.splice(0)) wake();
  }
  #fail(error: Error): void {
    this.#failure = error;
    this.#learn(this.#task);
  }
  #tell(): void {
    const { state, err, message } = this.#task.status;
    const text = err || (state === 'preparing' ? 'its node gets the image, and creates the container' : message);
    if (this.#told === undefined || this.#told === text || isAtLeast(state, 'ready')) return;
    this.#told = text;
    this.#app.io.err(`Waiting for ${taskName(this.#task)}: ${text}\n`);
  }
}

/** Returns a terminal state for a task that will get no more status updates. */
const gone = (task: Task): Task => ({
  ...task,
  version: { index: Infinity },
  desired_state: 'remove',
  status: { ...task.status, state: 'shutdown', err: 'its task was removed' },
});

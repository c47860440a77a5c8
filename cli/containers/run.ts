/**
 * The CLI's side of `swarm run`, which starts a one-off task (a "run" in the API's `followRun` and `endRun`).
 * Long-polls the task's state. Each poll also renews the task's lease, without which the managers remove the task (see
 * manager/services/runs).
 */
import { sleep, type Millis } from '../../lib/clock.js';
import { hasCode, getErrorMessage, SwarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { formatTaskName } from '../../model/task/name.js';
import { isAtLeast } from '../../model/task/state.js';
import type { Task } from '../../proto/types.js';
import type { App } from '../app.js';
import { createWarning } from '../../model/warnings/warning.js';
import { printWarning } from '../render/warning.js';

/** A normal start takes less than this, and prints no progress. */
const PROGRESS_DELAY_MS: Millis = 2_000;
const RETRY_MS: Millis = 500;

export class OneOffTaskFollower {
  readonly #app: App;
  #task: Task;
  #waiters: (() => void)[] = [];
  /** Set when the task can no longer be followed. */
  #failure: Error | undefined;
  #isStartRequested = false;
  #removalRequest: Promise<void> | undefined;
  #interruptCount = 0;
  readonly #closeController = new AbortController();
  /** The last progress message. Undefined while it is too early to print progress. */
  #lastProgress: string | undefined;

  constructor(app: App, task: Task) {
    this.#app = app;
    this.#task = task;
    const cancel = app.io.clock.after(PROGRESS_DELAY_MS, () => {
      this.#lastProgress = '';
      this.#reportProgress();
    });
    this.#closeController.signal.addEventListener('abort', cancel);
    this.#follow().catch((error: Error) => this.#fail(error));
  }

  get task(): Task {
    return this.#task;
  }
  get isInterrupted(): boolean {
    return this.#interruptCount > 0;
  }

  /** Rejects if the task can no longer be followed. */
  async waitUntil(isMet: (task: Task) => boolean): Promise<Task> {
    while (!isMet(this.#task)) {
      if (this.#failure) throw this.#failure;
      await new Promise<void>((resolve) => this.#waiters.push(resolve));
    }
    return this.#task;
  }
  /** Lets the task's container start. The request is repeated with every later poll. */
  start(): void {
    this.#isStartRequested = true;
    void Promise.allSettled([this.#poll()]); // after a failure, #follow retries
  }
  /** Stops the task. After a second interrupt, the command no longer waits for the task to exit. */
  interrupt(): void {
    void this.#requestRemoval();
    if (++this.#interruptCount > 1) this.#updateTask(toRemovedTask(this.#task));
    else if (this.#task.status.state === 'running') this.#app.io.err(`Stopping ${formatTaskName(this.#task)}.\n`);
  }
  async close(): Promise<void> {
    this.#closeController.abort();
    await this.#requestRemoval();
  }

  #requestRemoval(): Promise<void> {
    const { cluster, io } = this.#app;
    return (this.#removalRequest ??= cluster.endRun({ id: this.#task.id }, { isIdempotent: true }).then(
      () => undefined,
      (error: unknown) =>
        printWarning(
          io,
          createWarning('run_removed_later', `${getErrorMessage(error)}. The swarm removes the task within a minute.`),
        ),
    ));
  }

  async #follow(): Promise<void> {
    const { clock } = this.#app.io;
    const { signal } = this.#closeController;
    for (let lastSuccessAt = clock.monotonic(); !signal.aborted;) {
      try {
        await this.#poll();
        lastSuccessAt = clock.monotonic();
      } catch (error) {
        if (hasCode(error, 'NOT_FOUND')) return this.#updateTask(toRemovedTask(this.#task));
        // The task's program keeps running without a leader, so the errors of a leader election are retried until the
        // lease has expired.
        const isTransient = error instanceof SwarmError && (error.retryable || hasCode(error, 'RAFT_OUTCOME_UNKNOWN'));
        if (!isTransient || clock.monotonic() - lastSuccessAt > limits.run_lease_ms) throw error;
        await sleep(clock, RETRY_MS, signal);
      }
    }
  }
  /**
   * The manager responds when the task is newer than the version `seen`, or when the lease must be renewed. The empty
   * `notice` suppresses the CLI's message about a slow call.
   */
  async #poll(): Promise<void> {
    const request = { id: this.#task.id, seen: this.#task.version.index, start: this.#isStartRequested };
    const options = { isIdempotent: true, notice: '', timeoutMs: 3 * limits.run_renewal_ms };
    const task = await this.#app.cluster.followRun(request, options);
    if (task.version.index > this.#task.version.index) this.#updateTask(task);
  }

  #updateTask(task: Task): void {
    this.#task = task;
    this.#reportProgress();
    for (const wake of this.#waiters.splice(0)) wake();
  }
  #fail(error: Error): void {
    this.#failure = error;
    this.#updateTask(this.#task);
  }
  #reportProgress(): void {
    const { state, err, message } = this.#task.status;
    const text = err || (state === 'preparing' ? 'its node gets the image, and creates the container' : message);
    if (this.#lastProgress === undefined || this.#lastProgress === text || isAtLeast(state, 'ready')) return;
    this.#lastProgress = text;
    this.#app.io.err(`Waiting for ${formatTaskName(this.#task)}: ${text}\n`);
  }
}

/**
 * Returns a stand-in with a terminal state for a task that will get no more status updates, so that all waits for the
 * task end. Its infinite version keeps a late poll response from replacing it.
 */
const toRemovedTask = (task: Task): Task => ({
  ...task,
  version: { index: Infinity },
  desired_state: 'remove',
  status: { ...task.status, state: 'shutdown', err: 'its task was removed' },
});

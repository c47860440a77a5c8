/**
 * Withdraws this node's tasks from load balancing before a shutdown of its host or its engine stops them, so that no
 * node sends them new connections. It reports the tasks as withdrawn, and then sends a request that the leader answers
 * once all nodes have applied the change.
 *
 * It never stops a task. Without a session with a manager it does not wait, since the whole cluster may be shutting
 * down.
 */
import { pause, type Clock } from '../lib/clock.js';
import { limits } from '../lib/limits.js';
import type { Log } from '../lib/log.js';
import type { AgentMessageInput } from '../proto/gen/swarm/v1/AgentMessage.js';
import type { StatusReporter } from './reporter.js';
import type { TaskWorker } from './worker.js';

export interface TaskWithdrawerOptions {
  worker: Pick<TaskWorker, 'withdraw'>;
  reporter: Pick<StatusReporter, 'waitUntilStored'>;
  /** Sends to the manager of the current session. */
  send: (message: AgentMessageInput) => void;
  clock: Clock;
  log: Log;
}

export class TaskWithdrawer {
  readonly #options: TaskWithdrawerOptions;
  /** Aborted when the current session with a manager ends. Undefined while there is none. */
  #session: AbortController | undefined;
  #running: Promise<void> | undefined;
  #onConfirmed: () => void = () => undefined;

  constructor(options: TaskWithdrawerOptions) {
    this.#options = options;
  }

  handleSessionStarted(): void {
    this.#session = new AbortController();
  }
  /** Called when the leader confirms that all nodes have applied the withdrawal. */
  handleAck(): void {
    this.#onConfirmed();
  }
  handleSessionEnded(): void {
    this.#session?.abort();
    this.#session = undefined;
  }

  /**
   * Resolves when no node sends new connections to the tasks, or when that cannot be confirmed. Concurrent callers
   * share one withdrawal.
   */
  run(): Promise<void> {
    this.#running ??= this.#withdraw().finally(() => (this.#running = undefined));
    return this.#running;
  }
  /** Resolves when no withdrawal is running. */
  async waitUntilIdle(): Promise<void> {
    await this.#running;
  }

  async #withdraw(): Promise<void> {
    const { worker, log } = this.#options;
    const taskCount = worker.withdraw();
    if (taskCount === 0) return;
    if (await this.#waitUntilApplied()) log.info({ tasks: taskCount }, 'the tasks of this node are withdrawn');
    else
      log.warn(
        { tasks: taskCount },
        'no manager has confirmed that the tasks of this node are withdrawn: requests may fail',
      );
  }
  async #waitUntilApplied(): Promise<boolean> {
    const { reporter, send, clock } = this.#options;
    if (!this.#session) return false;
    const done = new AbortController();
    const signal = AbortSignal.any([this.#session.signal, done.signal]);
    const timedOutOrEnded = pause(clock, limits.node_withdrawal_ms, signal).then(() => false);
    const finishesInTime = (step: Promise<void>): Promise<boolean> =>
      Promise.race([timedOutOrEnded, step.then(() => !signal.aborted)]);
    try {
      if (!(await finishesInTime(reporter.waitUntilStored()))) return false;
      const confirmed = new Promise<void>((resolve) => (this.#onConfirmed = resolve));
      send({ withdrawal_request: {} });
      return await finishesInTime(confirmed);
    } finally {
      done.abort();
    }
  }
}

/**
 * Sends the statuses of this node's tasks to the manager, in batches. Only one report is in flight at a time.
 * Meanwhile, the latest status of each task is collected for the next report.
 *
 * A task's state never goes back, and a status is never dropped before the manager has acknowledged (that is, stored)
 * that status or a later one.
 */
import type { Cancel, Clock, Millis } from '../lib/clock.js';
import { truncateToBytes } from '../lib/truncate.js';
import { limits } from '../lib/limits.js';
import { isAtLeast } from '../model/task/state.js';
import type { StatusReportInput } from '../proto/gen/swarm/v1/StatusReport.js';
import type { TaskStatus } from '../proto/types.js';

/**
 * How long a report waits for further statuses after the first. A task's first state changes happen almost at once, and
 * so do those of other new tasks.
 */
const BATCH_DELAY: Millis = 5;

export class StatusReporter {
  readonly #clock: Clock;
  readonly #pending = new Map<string, TaskStatus>();
  /** The tasks in `#pending` whose status does not trigger a report yet, each with the timers of its delays. */
  readonly #deferred = new Map<string, Cancel[]>();
  #inFlight: { sequence: number; statuses: Map<string, TaskStatus> } | undefined;
  #send: ((report: StatusReportInput) => void) | undefined;
  #sequence = 0;
  #cancelBatchTimer: Cancel | undefined;
  readonly #ackWaiters: (() => void)[] = [];

  constructor(options: { clock: Clock }) {
    this.#clock = options.clock;
  }

  /**
   * Queues a task's latest status. Ignores a status whose state is earlier than the state of an unacknowledged status.
   * The status triggers no report before `delay` has passed, but is included in any report that is sent sooner.
   */
  report(taskId: string, status: TaskStatus, delay: Millis = 0): void {
    const queued = this.#pending.get(taskId) ?? this.#inFlight?.statuses.get(taskId);
    if (queued && !isAtLeast(status.state, queued.state)) return;
    if (delay === 0) this.#endDeferral(taskId);
    else if (this.#deferred.has(taskId) || !this.#pending.has(taskId)) this.#defer(taskId, delay);
    this.#pending.set(taskId, status);
    this.#sendSoon();
  }
  /** Ends the delay of a task's status. */
  expedite(taskId: string): void {
    this.#endDeferral(taskId);
    this.#sendSoon();
  }
  /** Drops the unsent status of a task that managers no longer know. */
  forget(taskId: string): void {
    this.#dequeue(taskId);
    this.#inFlight?.statuses.delete(taskId);
    this.#notifyIfAllAcked();
  }
  /** Resolves as soon as the manager has stored every status. */
  waitUntilStored(): Promise<void> {
    for (const taskId of [...this.#deferred.keys()]) this.expedite(taskId);
    return new Promise((resolve) => {
      this.#ackWaiters.push(resolve);
      this.#notifyIfAllAcked();
    });
  }
  /**
   * Called when the agent has connected to a manager. Sends all statuses that were never acknowledged, some of them
   * again.
   */
  connect(send: (report: StatusReportInput) => void): void {
    this.disconnect();
    this.#send = send;
    this.#sendSoon();
  }
  disconnect(): void {
    this.#send = undefined;
    for (const [taskId, status] of this.#inFlight?.statuses ?? []) {
      if (!this.#pending.has(taskId)) this.#pending.set(taskId, status);
    }
    this.#inFlight = undefined;
  }
  /** Called when the manager has stored the report with this number. */
  handleAck(sequence: number): void {
    if (this.#inFlight?.sequence !== sequence) return;
    this.#inFlight = undefined;
    this.#notifyIfAllAcked();
    this.#sendSoon();
  }

  /** Whether at least one pending status is not delayed. */
  get #isDue(): boolean {
    return this.#pending.size > this.#deferred.size;
  }
  /**
   * Starts a timer that ends the task's delay. Timers of the task's earlier statuses keep running, and the first timer
   * to fire ends the delay.
   */
  #defer(taskId: string, delay: Millis): void {
    const timer = this.#clock.after(delay, () => this.expedite(taskId));
    this.#deferred.set(taskId, [...(this.#deferred.get(taskId) ?? []), timer]);
  }
  #endDeferral(taskId: string): void {
    for (const cancel of this.#deferred.get(taskId) ?? []) cancel();
    this.#deferred.delete(taskId);
  }
  #dequeue(taskId: string): void {
    this.#pending.delete(taskId);
    this.#endDeferral(taskId);
  }
  #notifyIfAllAcked(): void {
    if (this.#pending.size === 0 && !this.#inFlight) for (const resolve of this.#ackWaiters.splice(0)) resolve();
  }
  #sendSoon(): void {
    if (!this.#isDue || this.#inFlight || !this.#send || this.#cancelBatchTimer) return;
    this.#cancelBatchTimer = this.#clock.after(BATCH_DELAY, () => {
      this.#cancelBatchTimer = undefined;
      this.#sendNow();
    });
  }
  #sendNow(): void {
    if (!this.#isDue || this.#inFlight || !this.#send) return;
    const statuses = new Map([...this.#pending].slice(0, limits.status_batch_max));
    for (const taskId of statuses.keys()) this.#dequeue(taskId);
    this.#inFlight = { sequence: ++this.#sequence, statuses };
    const updates = [...statuses].map(([task_id, status]) => ({ task_id, status: truncateStatus(status) }));
    this.#send({ sequence: this.#sequence, updates });
  }
}

/** Truncates the texts, as the manager would. Otherwise, long engine errors could make a report too large to send. */
function truncateStatus(status: TaskStatus): TaskStatus {
  const truncate = (value: string): string => truncateToBytes(value, limits.status_text_bytes_max);
  return { ...status, message: truncate(status.message), err: truncate(status.err), warning: truncate(status.warning) };
}

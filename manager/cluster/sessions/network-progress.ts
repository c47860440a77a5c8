import type { Cancel } from '../../../lib/clock.js';

/**
 * Tracks, on a manager, which network changes one agent has applied. Before a task is stopped, the manager waits until
 * agents no longer send traffic to it: they have applied the change that removes the task, and their HTTP proxies have
 * no open requests to it.
 *
 * Each recorded change raises a counter, the revision. A message contains all changes up to a revision, and the agent
 * acknowledges messages by their sequence number.
 */
export class NetworkAckTracker {
  /** Starts at 1: the full network state, which the agent gets first, counts as a change. */
  #revision = 1;
  #sentRevision = 0;
  /** Messages that the agent has not acknowledged, each with the revision that it reaches. */
  #unacknowledged: { sequence: number; revision: number }[] = [];
  #acknowledgedRevision = 0;
  #lastSequence = 0;
  #tasksWithOpenRequests: ReadonlySet<string> = new Set();
  readonly #waiters = new Set<{ revision: number; taskIds: readonly string[]; callback: () => void }>();

  /** Records that the agent must receive a change. */
  recordChange(): void {
    this.#revision++;
  }
  /**
   * Records that all changes so far were sent in `message`, which is undefined if they cancelled each other out. In
   * that case, and if the message needs no acknowledgement, they count as applied together with the earlier messages.
   */
  recordSent(message: { sequence: number; needsAck: boolean } | undefined): void {
    const last = this.#unacknowledged.at(-1);
    this.#sentRevision = this.#revision;
    if (message) this.#lastSequence = message.sequence;
    if (message?.needsAck) this.#unacknowledged.push({ sequence: message.sequence, revision: this.#revision });
    else if (last) last.revision = this.#revision;
    else this.#advanceTo(this.#revision);
  }
  /** Records that the agent has applied all messages up to `sequence`. */
  acknowledge(sequence: number): void {
    const done = this.#unacknowledged.findLast((message) => message.sequence <= sequence);
    this.#unacknowledged = this.#unacknowledged.filter((message) => message.sequence > sequence);
    if (done) this.#advanceTo(done.revision);
  }
  /** Replaces the set of tasks with open requests. */
  setOpenRequests(taskIds: readonly string[]): void {
    this.#tasksWithOpenRequests = new Set(taskIds);
    this.#advanceTo(this.#acknowledgedRevision);
  }
  /** Releases the waiters, because the session has ended, except those for the open requests of tasks that `isKept`. */
  abandon(isKept: (taskId: string) => boolean): void {
    this.#tasksWithOpenRequests = new Set([...this.#tasksWithOpenRequests].filter(isKept));
    this.#advanceTo(Infinity);
  }

  /** Whether the agent has applied all changes up to `revision`, and these tasks have no open requests. */
  isSettled(taskIds: readonly string[], revision = this.#revision): boolean {
    return this.#acknowledgedRevision >= revision && !taskIds.some((id) => this.#tasksWithOpenRequests.has(id));
  }
  /** Calls `callback` once `isSettled` is true for the current revision. Call this only while `isSettled` is false. */
  onSettled(taskIds: readonly string[], callback: () => void): Cancel {
    const waiter = { revision: this.#revision, taskIds, callback };
    this.#waiters.add(waiter);
    return () => this.#waiters.delete(waiter);
  }
  get hasUnsentChanges(): boolean {
    return this.#sentRevision < this.#revision;
  }
  /** Whether an agent that has applied the messages up to `sequence` has all changes. */
  hasAllChanges(sequence: number): boolean {
    return !this.hasUnsentChanges && sequence >= this.#lastSequence;
  }

  #advanceTo(revision: number): void {
    this.#acknowledgedRevision = revision;
    for (const waiter of this.#waiters)
      if (this.isSettled(waiter.taskIds, waiter.revision) && this.#waiters.delete(waiter)) waiter.callback();
  }
}

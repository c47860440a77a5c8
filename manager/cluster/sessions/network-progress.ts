import type { Cancel } from '../../../lib/clock.js';

/**
 * Tracks which network changes an agent has applied. Each recorded change begins a new revision. A message contains
 * everything up to a revision, and the agent acknowledges messages. The agent also reports the withdrawn tasks to which
 * its proxy still has open requests.
 */
export class NetworkProgress {
  /** The initial full set of assignments is the first revision. */
  #revision = 1;
  #sent = 0;
  /** Messages that the agent has not acknowledged, each with the revision that it reaches. */
  #underWay: { sequence: number; revision: number }[] = [];
  #acknowledged = 0;
  #lastSequence = 0;
  #busyTasks: ReadonlySet<string> = new Set();
  readonly #waiters = new Set<{ revision: number; taskIds: readonly string[]; then: () => void }>();

  /** Records that the agent must receive a change. */
  noted(): void {
    this.#revision++;
  }
  /**
   * Records that all changes so far were sent in `message`, which is undefined if they cancelled each other out. In
   * that case, and if the message needs no acknowledgement, they count as applied together with the earlier messages.
   */
  sent(message: { sequence: number; needsAck: boolean } | undefined): void {
    const last = this.#underWay.at(-1);
    this.#sent = this.#revision;
    if (message) this.#lastSequence = message.sequence;
    if (message?.needsAck) this.#underWay.push({ sequence: message.sequence, revision: this.#revision });
    else if (last) last.revision = this.#revision;
    else this.#reach(this.#revision);
  }
  /** Records that the agent has applied all messages up to `sequence`. */
  acknowledge(sequence: number): void {
    const done = this.#underWay.findLast((each) => each.sequence <= sequence);
    this.#underWay = this.#underWay.filter((each) => each.sequence > sequence);
    if (done) this.#reach(done.revision);
  }
  /** Replaces the set of tasks with open requests. */
  openRequests(taskIds: readonly string[]): void {
    this.#busyTasks = new Set(taskIds);
    this.#reach(this.#acknowledged);
  }
  /** Releases all waiters, because the session has ended. */
  abandon(): void {
    this.#busyTasks = new Set();
    this.#reach(Infinity);
  }

  /** Whether the agent has applied all changes up to `revision`, and these tasks have no open requests. */
  isDoneWith(taskIds: readonly string[], revision = this.#revision): boolean {
    return this.#acknowledged >= revision && !taskIds.some((id) => this.#busyTasks.has(id));
  }
  /** Calls `callback` once `isSettled` holds for the current revision. Must only be called while it does not. */
  whenDoneWith(taskIds: readonly string[], then: () => void): Cancel {
    const waiter = { revision: this.#revision, taskIds, then };
    this.#waiters.add(waiter);
    return () => this.#waiters.delete(waiter);
  }
  get hasNoted(): boolean {
    return this.#sent < this.#revision;
  }
  /** Whether an agent that has applied the messages up to `sequence` has all changes. */
  hasAll(sequence: number): boolean {
    return !this.hasNoted && sequence >= this.#lastSequence;
  }

  #reach(revision: number): void {
    this.#acknowledged = revision;
    for (const waiter of this.#waiters)
      if (this.isDoneWith(waiter.taskIds, waiter.revision) && this.#waiters.delete(waiter)) waiter.then();
  }
}

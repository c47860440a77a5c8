import type { Cancel } from '../../../lib/clock.js';

/**
 * Tracks how many of its network changes an agent has in force. Each noted change begins a new revision. A message
 * contains everything up to a revision, and the agent acknowledges messages. It also names the withdrawn tasks to which
 * its proxy still has open requests.
 */
export class NetworkProgress {
  /** The full set is the first revision. */
  #revision = 1;
  #sent = 0;
  /** Messages that the agent has not acknowledged, each with the revision that it reaches. */
  #underWay: { sequence: number; revision: number }[] = [];
  #acknowledged = 0;
  #lastSequence = 0;
  #busyTasks: ReadonlySet<string> = new Set();
  readonly #waiters = new Set<{ revision: number; taskIds: readonly string[]; then: () => void }>();

  /** Notes that the agent must receive a change. */
  noted(): void {
    this.#revision++;
  }
  /**
   * Everything that was noted is in this message. Undefined: the changes cancelled each other out. Then, and if the
   * message needs no acknowledgement, they count as in force with the messages that were sent before.
   */
  sent(message: { sequence: number; needsAck: boolean } | undefined): void {
    const last = this.#underWay.at(-1);
    this.#sent = this.#revision;
    if (message) this.#lastSequence = message.sequence;
    if (message?.needsAck) this.#underWay.push({ sequence: message.sequence, revision: this.#revision });
    else if (last) last.revision = this.#revision;
    else this.#reach(this.#revision);
  }
  /** Notes that everything up to the message `sequence` is in force. */
  acknowledge(sequence: number): void {
    const done = this.#underWay.findLast((each) => each.sequence <= sequence);
    this.#underWay = this.#underWay.filter((each) => each.sequence > sequence);
    if (done) this.#reach(done.revision);
  }
  /** Notes all tasks with open requests. */
  openRequests(taskIds: readonly string[]): void {
    this.#busyTasks = new Set(taskIds);
    this.#reach(this.#acknowledged);
  }
  /** The session has ended, so nothing waits for it. */
  abandon(): void {
    this.#busyTasks = new Set();
    this.#reach(Infinity);
  }

  /** Whether everything noted so far is in force, and these tasks have no open requests. */
  isDoneWith(taskIds: readonly string[], revision = this.#revision): boolean {
    return this.#acknowledged >= revision && !taskIds.some((id) => this.#busyTasks.has(id));
  }
  /** Calls `then` once that holds. Only for an agent that is not done yet. */
  whenDoneWith(taskIds: readonly string[], then: () => void): Cancel {
    const waiter = { revision: this.#revision, taskIds, then };
    this.#waiters.add(waiter);
    return () => this.#waiters.delete(waiter);
  }
  /** Whether changes wait to be sent. */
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

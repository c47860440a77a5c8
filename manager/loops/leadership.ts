import type { Millis } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import type { LeaderLoop } from '../store/types.js';

/**
 * After an election, the writes that were waiting for a leader should go first. So for this long, the leader's
 * reconciliation loops delay their pass over the whole state, and the other managers delay the TLS handshakes of their
 * connections to the leader.
 */
export const POST_ELECTION_DELAY: Millis = 100;

/**
 * A fence for the writes of the leader's reconciliation loops. When this manager becomes the leader again, a loop from
 * its earlier term may still be stopping. That loop may not have seen what another leader wrote in between, but raft
 * would accept its writes as writes of the new term.
 */
export class LeaderTerm {
  isCurrent = false;

  /** Throws RAFT_NOT_LEADER. */
  assertCurrent(): void {
    if (!this.isCurrent) throw swarmError('RAFT_NOT_LEADER', { hint: ': it does not lead yet' });
  }
}

/**
 * Starts the leader's loops when this manager becomes the leader, and stops them when it loses leadership. No loop
 * starts before the loops of the previous term have completely stopped. Until then, LeaderTerm rejects all their
 * writes.
 */
export class LeaderLoopRunner {
  readonly #loops: readonly LeaderLoop[];
  readonly #term: LeaderTerm;
  readonly #onFatal: (error: unknown) => void;
  #isRunning = false;
  /** How many times the leadership has changed. */
  #changeCount = 0;
  #queue: Promise<void> = Promise.resolve();

  /**
   * The loops are started in the given order. They are stopped in reverse order and concurrently, so that no loop keeps
   * retrying rejected writes while another one stops. `term.isCurrent` is true while they may write. `onFatal` is
   * called if a loop could not be started or stopped.
   */
  constructor(loops: readonly LeaderLoop[], term: LeaderTerm, onFatal: (error: unknown) => void) {
    this.#loops = loops;
    this.#term = term;
    this.#onFatal = onFatal;
  }

  set(isLeader: boolean): void {
    this.#term.isCurrent = false;
    const changeNumber = ++this.#changeCount;
    this.#queue = this.#queue
      .then(() => this.#applyChange(isLeader, changeNumber))
      .catch((error: unknown) => this.#onFatal(error));
  }

  /** Resolves when no loop runs. */
  async stop(): Promise<void> {
    this.set(false);
    await this.#queue;
  }

  async #applyChange(isLeader: boolean, changeNumber: number): Promise<void> {
    if (isLeader === this.#isRunning) return;
    this.#isRunning = isLeader;
    this.#term.isCurrent = isLeader && changeNumber === this.#changeCount; // otherwise leadership is already lost again
    if (isLeader) for (const loop of this.#loops) loop.start();
    else await Promise.all([...this.#loops].reverse().map((loop) => loop.stop()));
  }
}

import type { Millis } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import type { LeaderLoop } from '../store/types.js';

/**
 * After an election, the writes that have waited for it go first. For this long, the leader's loops put off their pass
 * over the whole state, and the other managers put off the TLS handshakes of their links.
 */
export const WRITES_FIRST: Millis = 100;

/**
 * Whether the decisions of the leader's loops may be written. When this manager leads again, a loop from an earlier
 * term may still be ending. Raft would accept its writes as writes of the new term, before everything that another
 * leader wrote meanwhile is applied here.
 */
export class LeaderTerm {
  isCurrent = false;

  /** Throws RAFT_NOT_LEADER. */
  assertCurrent(): void {
    if (!this.isCurrent) throw swarmError('RAFT_NOT_LEADER', { hint: ': it does not lead yet' });
  }
}

/**
 * Starts the leader's loops when this manager begins to lead, and stops them when it ceases to lead. No loop starts
 * before its last run has completely stopped. Until then, nothing is written: see LeaderTerm.
 */
export class Leadership {
  readonly #loops: readonly LeaderLoop[];
  readonly #term: LeaderTerm;
  readonly #onFatal: (error: unknown) => void;
  #running = false;
  /** How often the leadership has changed. */
  #changes = 0;
  #queue: Promise<void> = Promise.resolve();

  /**
   * Starts the loops in the given order. Stops them in reverse order, all at once, so that no loop keeps trying to
   * write, which is already refused, while another one ends. `term` is held while they may write. `onFatal` is called
   * if a loop could not be started or stopped.
   */
  constructor(loops: readonly LeaderLoop[], term: LeaderTerm, onFatal: (error: unknown) => void) {
    this.#loops = loops;
    this.#term = term;
    this.#onFatal = onFatal;
  }

  set(leading: boolean): void {
    this.#term.isCurrent = false;
    const change = ++this.#changes;
    this.#queue = this.#queue.then(() => this.#follow(leading, change)).catch((error: unknown) => this.#onFatal(error));
  }

  /** Resolves when no loop runs. */
  async stop(): Promise<void> {
    this.set(false);
    await this.#queue;
  }

  async #follow(leading: boolean, change: number): Promise<void> {
    if (leading === this.#running) return;
    this.#running = leading;
    this.#term.isCurrent = leading && change === this.#changes; // otherwise the lead is already lost again
    if (leading) for (const loop of this.#loops) loop.start();
    else await Promise.all([...this.#loops].reverse().map((loop) => loop.stop()));
  }
}

/**
 * Detects two machines that run as one node because a state directory was copied, for example by cloning a virtual
 * machine. Each machine's session with the managers replaces that of the other, and both machines run all of the node's
 * tasks.
 *
 * A daemon picks a new incarnation id (`start`) each time it starts. A node that restarts, moves or loses its
 * connection never returns with an earlier id, and a node that was restored from a snapshot does so once. Two machines
 * alternate repeatedly, which proves the clone. The machine that came later is refused as long as the other (the
 * original) may still exist. The state is only in this leader's memory: a refused machine itself tells the next leader
 * that it was refused.
 */
import type { Cancel, Clock, Millis } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import type { ConnectingNode } from '../sessions/sessions.js';

/**
 * A "return" is a reconnect with an earlier incarnation id. This many returns within RETURNS_WINDOW prove a clone. Two
 * machines reach that number quickly, since an agent that loses its session reconnects within 5 s.
 */
const RETURNS_MIN = 3;
const RETURNS_WINDOW: Millis = 120_000;
/** When the original has had no session for this long, the refused machine may be all that is left of the node. */
const ORIGINAL_GONE_AFTER: Millis = 600_000;
/** A clone that has not tried to connect for this long is gone. */
const CLONE_GONE_AFTER: Millis = 60_000;
/** The number of incarnations that are remembered per node. */
const INCARNATIONS_MAX = 8;

export interface CloneDetectorOptions {
  clock: Clock;
  /** Called with the address of a clone that was just refused, or with undefined when the clone has stopped trying. */
  onClone: (nodeId: string, addr: string | undefined) => void;
}

interface NodeHistory {
  /** Addresses by incarnation id, in the order in which the incarnations first connected. */
  incarnations: Map<string, string>;
  /** The incarnation that has the session, or had it last. "" if this leader knows none. */
  current: string;
  /** When the session of `current` ended. Undefined while it lasts. */
  sessionEndedAt: Millis | undefined;
  /** When an earlier incarnation connected again, within RETURNS_WINDOW. */
  returnTimes: Millis[];
  /** The incarnation ids that were found to be clones. */
  refused: Set<string>;
}

export class CloneDetector {
  readonly #options: CloneDetectorOptions;
  readonly #histories = new Map<string, NodeHistory>();
  readonly #cloneTimers = new Map<string, Cancel>();
  #termStartedAt: Millis = 0;

  constructor(options: CloneDetectorOptions) {
    this.#options = options;
  }

  /** Forgets all nodes. Called when this manager begins to lead. */
  reset(): void {
    for (const nodeId of [...this.#histories.keys(), ...this.#cloneTimers.keys()]) this.forget(nodeId);
    this.#termStartedAt = this.#now;
  }
  /**
   * Called when a node requests a session. Throws NODE_COPIED if it is a clone. `isCopy`: the machine says that an
   * earlier leader has refused it as a clone. `lastAddr`: last known address of the node.
   */
  checkAdmission({ id, addr, start, isCopy = false }: ConnectingNode, lastAddr: string): void {
    const history = this.#histories.getOrInsertComputed(id, () => this.#createHistory());
    if (start === history.current) return;
    if (isCopy || history.refused.has(start)) {
      if (!this.#isOriginalGone(history)) throw this.#refuse(id, addr, history, lastAddr);
      history.refused.delete(start);
    } else if (history.incarnations.has(start) && this.#recordReturn(history)) {
      const order = [...history.incarnations.keys()];
      const later = order.indexOf(start) > order.indexOf(history.current) ? start : history.current;
      history.refused.add(later);
      if (later === start) throw this.#refuse(id, addr, history, lastAddr);
    }
    history.incarnations.set(start, addr);
    const [oldest] = history.incarnations.keys();
    if (history.incarnations.size > INCARNATIONS_MAX && oldest !== undefined) history.incarnations.delete(oldest);
    history.current = start;
  }
  sessionStarted(nodeId: string): void {
    const history = this.#histories.get(nodeId);
    if (history) history.sessionEndedAt = undefined;
  }
  sessionEnded(nodeId: string): void {
    const history = this.#histories.get(nodeId);
    if (history) history.sessionEndedAt = this.#now;
  }
  forget(nodeId: string): void {
    this.#histories.delete(nodeId);
    this.#cloneTimers.get(nodeId)?.();
    this.#cloneTimers.delete(nodeId);
  }

  get #now(): Millis {
    return this.#options.clock.monotonic();
  }
  #createHistory(): NodeHistory {
    return {
      incarnations: new Map(),
      current: '',
      sessionEndedAt: this.#termStartedAt,
      returnTimes: [],
      refused: new Set(),
    };
  }
  #isOriginalGone({ sessionEndedAt }: NodeHistory): boolean {
    return sessionEndedAt !== undefined && this.#now - sessionEndedAt > ORIGINAL_GONE_AFTER;
  }
  /**
   * Records that an earlier incarnation has returned. Returns whether the recent returns prove that there are two
   * machines.
   */
  #recordReturn(history: NodeHistory): boolean {
    const now = this.#now;
    history.returnTimes = [...history.returnTimes.filter((at) => now - at < RETURNS_WINDOW), now];
    return history.returnTimes.length >= RETURNS_MIN;
  }
  #refuse(id: string, addr: string, { incarnations, current }: NodeHistory, lastAddr: string) {
    const { clock, onClone } = this.#options;
    this.#cloneTimers.get(id)?.();
    const onCloneGone = (): void => {
      this.#cloneTimers.delete(id);
      onClone(id, undefined);
    };
    this.#cloneTimers.set(id, clock.after(CLONE_GONE_AFTER, onCloneGone));
    onClone(id, addr);
    return swarmError('NODE_COPIED', { id, addr: incarnations.get(current) ?? lastAddr });
  }
}

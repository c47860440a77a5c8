/**
 * Detects two machines that run as one node because a state directory was copied, for example by cloning a virtual
 * machine. The session of each ends the other's, and both run every task.
 *
 * A daemon picks a new incarnation id (`start`) each time it starts. A node that restarts, moves or loses its
 * connection never returns with an earlier id, and a node that was restored from a snapshot does so once. Two machines
 * alternate repeatedly, which proves the clone. The machine that came later is refused as long as the other (the
 * original) may still exist. The state is only in this leader's memory: a refused machine itself tells the next leader
 * that it was refused.
 */
import type { Cancel, Clock, Millis } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import type { Arrival } from '../sessions/sessions.js';

/**
 * This many returns of an earlier incarnation within this time are no coincidence: agents that lose their session are
 * back within 5 s.
 */
const TURNS = 3;
const TURNS_WITHIN: Millis = 120_000;
/** When the original has had no session for this long, the refused machine may be all that is left of the node. */
const MISSED_AFTER: Millis = 600_000;
/** A clone that has not tried to connect for this long is gone. */
const QUIET_AFTER: Millis = 60_000;
/** The number of incarnations that are remembered per node. */
const STARTS_MAX = 8;

export interface ClonesOptions {
  clock: Clock;
  /** Called with the address of a clone that was just refused, or with undefined when the clone has stopped trying. */
  onCopy: (nodeId: string, addr: string | undefined) => void;
}

interface Known {
  /** Addresses by incarnation id, in the order in which the incarnations first connected. */
  starts: Map<string, string>;
  /** The incarnation that has the session, or had it last. "" if this leader knows none. */
  current: string;
  /** When the session of `current` ended. Undefined while it lasts. */
  leftAt: Millis | undefined;
  returns: Millis[];
  refused: Set<string>;
}

export class Clones {
  readonly #options: ClonesOptions;
  readonly #known = new Map<string, Known>();
  readonly #copies = new Map<string, Cancel>();
  #begunAt: Millis = 0;

  constructor(options: ClonesOptions) {
    this.#options = options;
  }

  /** Forgets all nodes. Called when this manager begins to lead. */
  begin(): void {
    for (const nodeId of [...this.#known.keys(), ...this.#copies.keys()]) this.forget(nodeId);
    this.#begunAt = this.#now;
  }
  /**
   * Called when a node requests a session. Throws NODE_COPIED if it is a clone. `lastAddr`: last known address of the
   * node.
   */
  checkAdmission({ id, addr, start, isCopy = false }: Arrival, lastAddr: string): void {
    if (start === undefined) return;
    const known = this.#known.get(id) ?? this.#unknown();
    this.#known.set(id, known);
    if (start === known.current) return;
    if (isCopy || known.refused.has(start)) {
      if (!this.#isMissed(known)) throw this.#refuse(id, addr, known, lastAddr);
      known.refused.delete(start);
    } else if (known.starts.has(start) && this.#haveTakenTurns(known)) {
      const order = [...known.starts.keys()];
      const later = order.indexOf(start) > order.indexOf(known.current) ? start : known.current;
      known.refused.add(later);
      if (later === start) throw this.#refuse(id, addr, known, lastAddr);
    }
    known.starts.set(start, addr);
    const [oldest] = known.starts.keys();
    if (known.starts.size > STARTS_MAX && oldest !== undefined) known.starts.delete(oldest);
    known.current = start;
  }
  sessionStarted(nodeId: string): void {
    const known = this.#known.get(nodeId);
    if (known) known.leftAt = undefined;
  }
  sessionEnded(nodeId: string): void {
    const known = this.#known.get(nodeId);
    if (known) known.leftAt = this.#now;
  }
  forget(nodeId: string): void {
    this.#known.delete(nodeId);
    this.#copies.get(nodeId)?.();
    this.#copies.delete(nodeId);
  }

  get #now(): Millis {
    return this.#options.clock.monotonic();
  }
  #unknown(): Known {
    return { starts: new Map(), current: '', leftAt: this.#begunAt, returns: [], refused: new Set() };
  }
  #isMissed({ leftAt }: Known): boolean {
    return leftAt !== undefined && this.#now - leftAt > MISSED_AFTER;
  }
  /**
   * Records that an earlier incarnation has returned. Returns whether the recent returns prove that there are two
   * machines.
   */
  #haveTakenTurns(known: Known): boolean {
    const now = this.#now;
    known.returns = [...known.returns.filter((at) => now - at < TURNS_WITHIN), now];
    return known.returns.length >= TURNS;
  }
  #refuse(id: string, addr: string, { starts, current }: Known, lastAddr: string) {
    const { clock, onCopy } = this.#options;
    this.#copies.get(id)?.();
    const onQuiet = (): void => {
      this.#copies.delete(id);
      onCopy(id, undefined);
    };
    this.#copies.set(id, clock.after(QUIET_AFTER, onQuiet));
    onCopy(id, addr);
    return swarmError('NODE_COPIED', { id, addr: starts.get(current) ?? lastAddr });
  }
}

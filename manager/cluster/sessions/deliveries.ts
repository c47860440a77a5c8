/**
 * Schedules the delivery of changes to sessions, in rounds. A few sessions get their changes at once. Many are served
 * in time slices, followed by a delay in proportion to their number, so that the next message to each session batches
 * all commits of that time.
 */
import { atEndOfTurn, type Cancel, type Clock, type Millis } from '../../../lib/clock.js';

/** How long a slice may block the event loop. */
const SLICE: Millis = 10;
/** A round of up to this many sessions needs no delay: its messages cost less than a commit. */
const FEW = 16;
/** Longer than a message and its confirmation take, so that rounds leave time for other work. */
const REST_PER_SESSION: Millis = 1;
const REST_MAX: Millis = 2_500;
/** After so many commits in one round and its rest, the limits of rests grow. One rolling update makes far fewer. */
const BUSY = { commits: 50, factor: 2 };

export class Deliveries<Session> {
  readonly #clock: Clock;
  readonly #deliver: (session: Session) => void;
  /** The sessions that the current round has yet to serve, and those for the next round. */
  #round = new Set<Session>();
  #next = new Set<Session>();
  /** Set during a round and the delay after it. */
  #interrupt: Cancel | undefined;
  readonly #stretchMax: number;
  #stretch = 1;
  /** Calls of `begin` since the last round began, and the factor by which the limits have grown. */
  #commits = 0;
  #limitFactor = 1;

  /** While changes keep coming, each delay is twice as long as the last, up to `backoffFactorMax` times the first. */
  constructor(clock: Clock, deliver: (session: Session) => void, stretchMax = 1) {
    this.#clock = clock;
    this.#stretchMax = stretchMax;
    this.#deliver = deliver;
  }

  /** Queues a session that has pending changes. Call `startRound` afterwards. */
  mark(session: Session): void {
    if (!this.#round.has(session)) this.#next.add(session);
  }
  /** Begins a round, unless one is under way or has just ended. */
  begin(): void {
    this.#commits++;
    if (this.#interrupt || this.#next.size === 0) return;
    this.#commits = 0;
    [this.#round, this.#next] = [this.#next, this.#round];
    const round = { size: this.#round.size, isOver: false };
    this.#interrupt = () => (round.isOver = true);
    this.#slice(round);
  }
  clear(): void {
    this.#interrupt?.();
    this.#interrupt = undefined;
    this.#round.clear();
    this.#next.clear();
  }

  #slice(round: { size: number; isOver: boolean }): void {
    if (round.isOver) return;
    const until = this.#clock.monotonic() + SLICE;
    for (const session of this.#round) {
      if (this.#clock.monotonic() >= until) return atEndOfTurn(() => this.#slice(round));
      this.#round.delete(session);
      this.#deliver(session);
    }
    const again = (): void => {
      this.#interrupt = undefined;
      this.#limitFactor = this.#stretchMax > 1 && this.#commits >= BUSY.commits ? BUSY.factor : 1;
      this.#stretch = this.#next.size > FEW ? Math.min(2 * this.#stretch, this.#limitFactor * this.#stretchMax) : 1;
      this.begin();
    };
    if (round.size <= FEW) return again();
    const rest = Math.min(this.#stretch * round.size * REST_PER_SESSION, this.#limitFactor * REST_MAX);
    this.#interrupt = this.#clock.after(rest, again);
  }
}

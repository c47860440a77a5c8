/**
 * Decides when sessions get their changes. A few get them at once. Many are served in slices, and then this rests in
 * proportion to their number, so that the next message to each contains all commits of that time.
 */
import { atEndOfTurn, type Cancel, type Clock, type Millis } from '../../../lib/clock.js';

/** Time for which a slice holds the thread. */
const SLICE: Millis = 10;
/** So many messages cost less than a commit. */
const FEW = 16;
/** Longer than a message and its confirmation take, so that rounds leave time for other work. */
const REST_PER_SESSION: Millis = 1;
const REST_MAX: Millis = 2_500;
/** After so many commits in one round and its rest, the limits of rests grow. One rolling update makes far fewer. */
const BUSY = { commits: 50, factor: 2 };

export class Deliveries<Session> {
  readonly #clock: Clock;
  readonly #deliver: (session: Session) => void;
  /** The sessions that the present round has yet to serve, and those for the next one. */
  #round = new Set<Session>();
  #next = new Set<Session>();
  /** Set during a round and the rest after it. */
  #interrupt: Cancel | undefined;
  readonly #stretchMax: number;
  #stretch = 1;
  /** Calls of `begin` since the last round began, and the factor by which the limits have grown. */
  #commits = 0;
  #limitFactor = 1;

  /** While changes keep coming, each rest is twice as long as the last, up to `stretchMax` times the first. */
  constructor(clock: Clock, deliver: (session: Session) => void, stretchMax = 1) {
    this.#clock = clock;
    this.#stretchMax = stretchMax;
    this.#deliver = deliver;
  }

  /** Notes that the session has something to get. Call `begin` afterwards. */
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

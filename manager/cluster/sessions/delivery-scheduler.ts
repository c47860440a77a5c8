/**
 * Schedules the delivery of changes in the cluster store to the agents' sessions. A round serves each waiting session
 * once. A round of a few sessions runs at once. A large round runs in time slices, and is followed by a delay in
 * proportion to its number of sessions. That way, the next message to each session batches all the store's commits
 * during the delay.
 */
import { runAtEndOfTurn, type Cancel, type Clock, type Millis } from '../../../lib/clock.js';

/** How long a slice may block the event loop. */
const SLICE_DURATION: Millis = 10;
/** A round of up to this many sessions needs no delay: its messages cost less than a commit. */
const SMALL_ROUND_MAX = 16;
/** Delivering one message and receiving its confirmation take less than this, so rounds leave time for other work. */
const DELAY_PER_SESSION: Millis = 1;
const ROUND_DELAY_MAX: Millis = 2_500;
/**
 * If a round and the delay after it see this many commits, the maximum delays grow by `factor`. One rolling update
 * makes far fewer commits.
 */
const HEAVY_LOAD = { commits: 50, factor: 2 };

export class DeliveryScheduler<Session> {
  readonly #clock: Clock;
  readonly #deliver: (session: Session) => void;
  /** The sessions that the current round has yet to serve, and those for the next round. */
  #currentRound = new Set<Session>();
  #nextRound = new Set<Session>();
  /** Set during a round and the delay after it. */
  #cancelRound: Cancel | undefined;
  readonly #backoffFactorMax: number;
  #backoffFactor = 1;
  /** Estimates the commits by counting the calls of `startRound`, which follows each commit. */
  #commitsSinceRoundStart = 0;
  /** Multiplies ROUND_DELAY_MAX and `#backoffFactorMax`. It is above 1 only under heavy load. */
  #maxDelayFactor = 1;

  /** While changes keep coming, each delay is twice as long as the last, up to `backoffFactorMax` times the first. */
  constructor(clock: Clock, deliver: (session: Session) => void, backoffFactorMax = 1) {
    this.#clock = clock;
    this.#backoffFactorMax = backoffFactorMax;
    this.#deliver = deliver;
  }

  /** Queues a session that has pending changes. Call `startRound` afterwards. */
  enqueue(session: Session): void {
    if (!this.#currentRound.has(session)) this.#nextRound.add(session);
  }
  /** Begins a round, unless one is under way or has just ended. */
  startRound(): void {
    this.#commitsSinceRoundStart++;
    if (this.#cancelRound || this.#nextRound.size === 0) return;
    this.#commitsSinceRoundStart = 0;
    [this.#currentRound, this.#nextRound] = [this.#nextRound, this.#currentRound];
    const round = { size: this.#currentRound.size, isOver: false };
    this.#cancelRound = () => (round.isOver = true);
    this.#runSlice(round);
  }
  clear(): void {
    this.#cancelRound?.();
    this.#cancelRound = undefined;
    this.#currentRound.clear();
    this.#nextRound.clear();
  }

  #runSlice(round: { size: number; isOver: boolean }): void {
    if (round.isOver) return;
    const deadline = this.#clock.monotonic() + SLICE_DURATION;
    for (const session of this.#currentRound) {
      if (this.#clock.monotonic() >= deadline) return runAtEndOfTurn(() => this.#runSlice(round));
      this.#currentRound.delete(session);
      this.#deliver(session);
    }
    const startNextRound = (): void => {
      this.#cancelRound = undefined;
      this.#maxDelayFactor =
        this.#backoffFactorMax > 1 && this.#commitsSinceRoundStart >= HEAVY_LOAD.commits ? HEAVY_LOAD.factor : 1;
      this.#backoffFactor =
        this.#nextRound.size > SMALL_ROUND_MAX
          ? Math.min(2 * this.#backoffFactor, this.#maxDelayFactor * this.#backoffFactorMax)
          : 1;
      this.startRound();
    };
    if (round.size <= SMALL_ROUND_MAX) return startNextRound();
    const delay = Math.min(
      this.#backoffFactor * round.size * DELAY_PER_SESSION,
      this.#maxDelayFactor * ROUND_DELAY_MAX,
    );
    this.#cancelRound = this.#clock.after(delay, startNextRound);
  }
}

import type { Cancel, Clock, Millis } from '../lib/clock.js';
import { RecentMax } from '../lib/recent-max.js';
import type { RaftCore } from './core.js';

export const TICK_MS: Millis = 50;

export interface TickerOptions {
  readonly clock: Clock;
  readonly core: Pick<RaftCore, 'tick' | 'idleTicks' | 'setTickDelay' | 'invalidateLease'>;
  /** Called for a tick that may have a visible effect. The callback must tick the core. */
  readonly onTick: () => void;
  /** Called after one or more ticks of any kind. */
  readonly onTime: (now: Millis) => void;
}

/**
 * Calls `tick` on a raft member's state machine (its core) every TICK_MS, and tells it how late the timer fires.
 *
 * While the raft group is idle, ticks only count down to its next heartbeat. A timer wakeup costs far more than a tick,
 * so these "idle ticks" get no timer, and are delivered in a batch before the core's next input. Ticks that were missed
 * while the process was paused are dropped.
 */
export class Ticker {
  readonly #options: TickerOptions;
  readonly #delay: TickDelayMeter;
  #tickedAt: Millis;
  /** The number of ticks without a timer between the last tick and the one that the timer is set for. */
  #idleTicks = 0;
  /** Undefined while no timer runs. */
  #cancel: Cancel | undefined;

  constructor(options: TickerOptions) {
    this.#options = options;
    this.#delay = new TickDelayMeter(options.clock);
    this.#tickedAt = options.clock.monotonic();
  }
  start(): void {
    this.#tickedAt = this.#options.clock.monotonic();
    this.#startTimer(0);
  }
  stop(): void {
    this.#cancel?.();
    this.#cancel = undefined;
  }

  /** Delivers the idle ticks that are due. Call this before each input to the core. */
  catchUp(): void {
    const { clock, core, onTime } = this.#options;
    const now = clock.monotonic();
    const due = Math.min(this.#idleTicks, Math.floor((now - this.#tickedAt) / TICK_MS));
    this.#idleTicks -= due;
    this.#tickedAt += due * TICK_MS;
    for (let i = 0; i < due; i++) core.tick();
    // The process or machine was paused, and others may have elected a new leader meanwhile. So a leader's read lease
    // ends.
    if (now - this.#tickedAt > 2 * TICK_MS) core.invalidateLease();
    if (due === 0) return;
    core.setTickDelay(this.#delay.value / TICK_MS);
    onTime(now);
  }
  /** Adjusts the timer to the core's idle ticks. Call this after each input to the core. */
  reschedule(): void {
    const idle = this.#options.core.idleTicks;
    if (this.#cancel && idle !== this.#idleTicks) this.#startTimer(idle);
  }

  #startTimer(idle: number): void {
    const { clock } = this.#options;
    this.#cancel?.();
    this.#idleTicks = idle;
    this.#cancel = clock.after(this.#tickedAt + (idle + 1) * TICK_MS - clock.monotonic(), () => this.#tick());
  }
  #tick(): void {
    const { clock, core, onTick, onTime } = this.#options;
    this.catchUp();
    this.#delay.record(clock.monotonic() - this.#tickedAt - TICK_MS);
    core.setTickDelay(this.#delay.value / TICK_MS);
    this.start();
    onTick();
    onTime(this.#tickedAt);
  }
}

/** The election timeout allows for delays below this. */
const TOLERATED_DELAY: Millis = 200;
/** A longer delay means that the machine was suspended, not that it is busy. */
const SUSPEND_THRESHOLD: Millis = 5_000;
/** How long a measurement counts, since a machine that was busy recently may be busy again. */
const MEASUREMENT_WINDOW: Millis = 20_000;
/**
 * Ticks are ignored for this long after the start. They are late on any machine while the process compiles its code and
 * reads its log.
 */
const STARTUP_GRACE: Millis = 1_000;

/**
 * Measures how late a raft member's timer ticks fire, beyond the tolerated delay. Members extend their timeouts by
 * that.
 */
export class TickDelayMeter {
  readonly #clock: Clock;
  readonly #recent: RecentMax;
  readonly #startedAt: Millis;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#recent = new RecentMax(clock, MEASUREMENT_WINDOW);
    this.#startedAt = clock.monotonic();
  }

  /** Records a tick and its delay. */
  record(delay: Millis): void {
    if (this.#clock.monotonic() - this.#startedAt < STARTUP_GRACE) return;
    if (delay > TOLERATED_DELAY && delay < SUSPEND_THRESHOLD) this.#recent.record(delay - TOLERATED_DELAY);
  }
  /** The longest delay of about the last 20 s. Usually 0. */
  get value(): Millis {
    return this.#recent.value;
  }
}

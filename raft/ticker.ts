import type { Cancel, Clock, Millis } from '../lib/clock.js';
import type { RaftCore } from './core.js';
import { TickDelay } from './tick-delay.js';

export const TICK_MS: Millis = 50;

export interface TickerOptions {
  readonly clock: Clock;
  readonly core: Pick<RaftCore, 'tick' | 'idleTicks' | 'isDelayed' | 'distrustLease'>;
  /** Called for a tick that may have an effect. It must tick the core. */
  readonly onTick: () => void;
  /** Called after one or more ticks of any kind. */
  readonly onTime: (now: Millis) => void;
}

/**
 * Gives a core its ticks. Waking up costs far more than a tick, so those without an effect (rest.ts) get no timer, and
 * are made up for before the next input. Ticks that a pause of the process has cost are not made up for.
 */
export class Ticker {
  readonly #options: TickerOptions;
  readonly #delay: TickDelay;
  #tickedAt: Millis;
  /** The ticks between the last one and that of the timer. */
  #idle = 0;
  /** Undefined while no timer runs. */
  #cancel: Cancel | undefined;

  constructor(options: TickerOptions) {
    this.#options = options;
    this.#delay = new TickDelay(options.clock);
    this.#tickedAt = options.clock.monotonic();
  }
  start(): void {
    this.#tickedAt = this.#options.clock.monotonic();
    this.#arm(0);
  }
  stop(): void {
    this.#cancel?.();
    this.#cancel = undefined;
  }

  /** Call it before each input to the core. */
  catchUp(): void {
    const { clock, core, onTime } = this.#options;
    const now = clock.monotonic();
    const due = Math.min(this.#idle, Math.floor((now - this.#tickedAt) / TICK_MS));
    this.#idle -= due;
    this.#tickedAt += due * TICK_MS;
    for (let i = 0; i < due; i++) core.tick();
    // The member did not notice a pause of its process or machine, and others may have elected a new leader.
    if (now - this.#tickedAt > 2 * TICK_MS) core.distrustLease();
    if (due === 0) return;
    core.isDelayed(this.#delay.value / TICK_MS);
    onTime(now);
  }
  /** Call it after each input to the core. */
  plan(): void {
    const idle = this.#options.core.idleTicks;
    if (this.#cancel && idle !== this.#idle) this.#arm(idle);
  }

  #arm(idle: number): void {
    const { clock } = this.#options;
    this.#cancel?.();
    this.#idle = idle;
    this.#cancel = clock.after(this.#tickedAt + (idle + 1) * TICK_MS - clock.monotonic(), () => this.#tick());
  }
  #tick(): void {
    const { clock, core, onTick, onTime } = this.#options;
    this.catchUp();
    this.#delay.note(clock.monotonic() - this.#tickedAt - TICK_MS);
    core.isDelayed(this.#delay.value / TICK_MS);
    this.start();
    onTick();
    onTime(this.#tickedAt);
  }
}

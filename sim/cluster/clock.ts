import { runAtEndOfTurn, type Cancel, type Clock, type Millis } from '../../lib/clock.js';
import { EventQueue } from '../event-queue.js';

const EPOCH: Millis = Date.UTC(2026, 0, 1);
/** Sums of its multiples are exact, so no timer fires a rounding error before its deadline. */
const GRAIN: Millis = 1 / 64;

/**
 * Virtual time for code that waits for promises. Each timer has a turn of the event loop, in which all that it wakes
 * continues as far as it can. Work in slices gets one slice for each timer.
 */
export class ClusterClock implements Clock {
  readonly #queue = new EventQueue();
  #hasFired = false;

  now(): Millis {
    return EPOCH + Math.floor(this.#queue.now);
  }
  monotonic(): Millis {
    return this.#queue.now;
  }
  after(ms: Millis, fn: () => void): Cancel {
    let isCancelled = false;
    this.#queue.after(Math.max(GRAIN, Math.ceil(ms / GRAIN) * GRAIN), () => {
      if (isCancelled) return;
      this.#hasFired = true;
      fn();
    });
    return () => void (isCancelled = true);
  }

  /** Lets `ms` pass. Ends early when `goesOn` returns false. */
  advance(ms: Millis, goesOn: () => boolean = () => true): Promise<void> {
    const until = this.#queue.now + ms;
    const isIdle = (): boolean => !this.#hasFired;
    return new Promise((resolve, reject: (error: Error) => void) => {
      const fire = (): void => {
        this.#hasFired = false;
        try {
          if (goesOn()) this.#queue.run(until, isIdle);
        } catch (error) {
          this.#hasFired = false;
          reject(error as Error);
        }
      };
      // It runs after the promises that a timer has woken, so the next timer comes after their ends of turn.
      const next = (): void => {
        if (isIdle()) return resolve();
        runAtEndOfTurn(fire);
        runAtEndOfTurn(next);
      };
      this.#hasFired = true;
      runAtEndOfTurn(next);
    });
  }
}

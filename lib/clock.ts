/** Milliseconds. A point in time counts from the Unix epoch. */
export type Millis = number;

export const SECOND: Millis = 1_000;
export const MINUTE: Millis = 60 * SECOND;
export const HOUR: Millis = 60 * MINUTE;
export const DAY: Millis = 24 * HOUR;

/** Nanoseconds, the unit of durations in specs (Docker Engine API). */
export type Nanos = number;

export type Cancel = () => void;

/**
 * An injectable source of time. All code except end-to-end tests, benchmarks and the programs' entry points gets a
 * Clock as an argument, so that a test or the simulator controls the time.
 */
export interface Clock {
  /** Wall clock time. It may jump, so use it only for timestamps that people read. */
  now(): Millis;
  /** Time since an arbitrary origin. It never goes back, so use it for measurements and deadlines. */
  monotonic(): Millis;
  /** Calls `fn` once after `ms`, unless cancelled first. */
  after(ms: Millis, fn: () => void): Cancel;
}

/** One decision formats the same time for each of its tasks. */
let lastFormatted = { at: NaN, text: '' };

export function formatRfc3339(at: Millis): string {
  if (at !== lastFormatted.at) lastFormatted = { at, text: new Date(at).toISOString() };
  return lastFormatted.text;
}

/** Returns milliseconds since the epoch, or NaN if the text is not a valid time. */
export function parseTime(text: string): Millis {
  return Date.parse(text);
}

export const nanosToMillis = (nanos: Nanos): Millis => nanos / 1e6;
export const millisToNanos = (ms: Millis): Nanos => ms * 1e6;

/**
 * Calls `fn` after all current events have been handled. This does not depend on the time, so it is not part of Clock.
 */
export const runAtEndOfTurn = (fn: () => void): void => void setImmediate(fn);
/** Yields to the event loop, so that other work can run between the slices of a long task. */
export const nextTurn = (): Promise<void> => new Promise((resolve) => runAtEndOfTurn(resolve));

/** Whether `time` is within the last `span` before `now`. False if the clock was set back to before `time`. */
export const isWithinLast = (span: Millis, time: Millis, now: Millis): boolean => time <= now && now - time < span;

/** Resolves after `ms`, or rejects with the signal's reason as soon as it is aborted. */
export function sleep(clock: Clock, ms: Millis, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    if (signal?.aborted) return reject(signal.reason as Error);
    const onAbort = (): void => {
      cancel();
      reject(signal?.reason as Error);
    };
    const cancel = clock.after(ms, () => {
      signal?.removeEventListener('abort', onAbort);
      resolve();
    });
    signal?.addEventListener('abort', onAbort, { once: true });
  });
}

/** Like `sleep`, for loops that check the signal themselves: an abort ends the pause without an error. */
export async function pause(clock: Clock, ms: Millis, signal: AbortSignal): Promise<void> {
  try {
    await sleep(clock, ms, signal);
  } catch (error) {
    if (!signal.aborted) throw error;
  }
}

const TIMEOUT_MAX_MS = 2 ** 31 - 1; // Node.js runs the callback of a longer timeout at once

export class SystemClock implements Clock {
  now(): Millis {
    return Date.now();
  }
  monotonic(): Millis {
    return performance.now();
  }
  after(ms: Millis, fn: () => void): Cancel {
    if (ms > TIMEOUT_MAX_MS) {
      let cancelled = false;
      let cancel = this.after(TIMEOUT_MAX_MS, () => {
        if (!cancelled) cancel = this.after(ms - TIMEOUT_MAX_MS, fn);
      });
      return () => {
        cancelled = true;
        cancel();
      };
    }
    const timer = setTimeout(fn, Math.max(0, ms)); // Node.js prints a warning for a negative delay
    return () => clearTimeout(timer);
  }
}

interface Timer {
  at: Millis;
  order: number;
  fn: () => void;
}

/**
 * Virtual time. It stands still until `advance` is called. Timers with the same time fire in the order of their
 * creation.
 */
export class SimClock implements Clock {
  #now: Millis;
  #wallClockOffset: Millis = 0;
  #nextOrder = 0;
  readonly #timers = new Set<Timer>();

  constructor(start: Millis = Date.UTC(2026, 0, 1)) {
    this.#now = start;
  }
  now(): Millis {
    return this.#now + this.#wallClockOffset;
  }
  monotonic(): Millis {
    return this.#now;
  }
  /** Sets the wall clock forward or back. Timers are not affected. */
  adjust(ms: Millis): void {
    this.#wallClockOffset += ms;
  }
  after(ms: Millis, fn: () => void): Cancel {
    const timer = { at: this.#now + Math.max(0, ms), order: this.#nextOrder++, fn };
    this.#timers.add(timer);
    return () => this.#timers.delete(timer);
  }
  /** Returns the time of the next timer, or undefined if there is none. */
  next(): Millis | undefined {
    return this.#findEarliestTimer()?.at;
  }
  /**
   * Advances the time by `ms`, and fires the timers that are due. Pending promise callbacks run between timers, so that
   * code that a timer wakes continues as far as it can at that time.
   */
  async advance(ms: Millis): Promise<void> {
    const until = this.#now + ms;
    await flushPendingCallbacks();
    for (let timer = this.#findEarliestTimer(); timer && timer.at <= until; timer = this.#findEarliestTimer()) {
      this.#timers.delete(timer);
      this.#now = timer.at;
      timer.fn();
      await flushPendingCallbacks();
    }
    this.#now = until;
  }
  #findEarliestTimer(): Timer | undefined {
    let earliest: Timer | undefined;
    for (const timer of this.#timers) {
      if (!earliest || timer.at < earliest.at || (timer.at === earliest.at && timer.order < earliest.order))
        earliest = timer;
    }
    return earliest;
  }
}

/** Runs promise callbacks and immediates that are already due. */
async function flushPendingCallbacks(): Promise<void> {
  for (let i = 0; i < 3; i++) await new Promise<void>((resolve) => setImmediate(resolve));
}

/** Timeouts and cancellation for promises. */
import { sleep, type Clock, type Millis } from './clock.js';

/** Whether `done` resolves within `timeout`. Rejects if `done` rejects. */
export async function resolvesWithin(clock: Clock, timeout: Millis, done: Promise<unknown>): Promise<boolean> {
  const stop = new AbortController();
  const timedOut = sleep(clock, timeout, stop.signal).then(
    () => false,
    () => true, // rejected only by the abort below, after `done` has won
  );
  try {
    return await Promise.race([done.then(() => true), timedOut]);
  } finally {
    stop.abort();
  }
}

/** Rejects with the signal's reason as soon as it is aborted. The work continues, and its result is ignored. */
export function raceWithAbort<Result>(work: Promise<Result>, signal: AbortSignal): Promise<Result> {
  return new Promise((resolve, reject) => {
    const onAbort = (): void => reject(signal.reason as Error);
    if (signal.aborted) onAbort();
    signal.addEventListener('abort', onAbort, { once: true });
    void work.then(resolve, reject).finally(() => signal.removeEventListener('abort', onAbort));
  });
}

export interface TimeLimit {
  ms: Millis;
  /** Creates the abort reason for a timeout. */
  createTimeoutError?: () => Error;
  signal?: AbortSignal | undefined;
}

/** Runs `work` with a signal that is aborted when `signal` is, or after `ms`. */
export async function runWithTimeout<Result>(
  clock: Clock,
  { ms, createTimeoutError, signal }: TimeLimit,
  work: (signal: AbortSignal) => Promise<Result>,
): Promise<Result> {
  const timer = new AbortController();
  const cancel = clock.after(ms, () => timer.abort(createTimeoutError?.()));
  try {
    return await work(signal ? AbortSignal.any([signal, timer.signal]) : timer.signal);
  } finally {
    cancel();
  }
}

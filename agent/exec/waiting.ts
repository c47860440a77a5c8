/** Waits that end early. */
import { millisToNanos, type Clock, type Millis } from '../../lib/clock.js';
import { formatDuration } from '../../lib/units.js';

/** Rejects with the signal's reason as soon as it is aborted. The work continues, and its result is ignored. */
export function unlessAborted<Result>(work: Promise<Result>, signal: AbortSignal): Promise<Result> {
  return new Promise((resolve, reject) => {
    const onAbort = (): void => reject(signal.reason as Error);
    if (signal.aborted) onAbort();
    signal.addEventListener('abort', onAbort, { once: true });
    void work.then(resolve, reject).finally(() => signal.removeEventListener('abort', onAbort));
  });
}

/** Runs `work` with a signal that is aborted with `signal`, or after `ms` with the result of `late`. */
export async function inTime<Result>(
  clock: Clock,
  { ms, late, signal }: { ms: Millis; late: () => Error; signal?: AbortSignal | undefined },
  work: (signal: AbortSignal) => Promise<Result>,
): Promise<Result> {
  const timer = new AbortController();
  const cancel = clock.after(ms, () => timer.abort(late()));
  try {
    return await work(signal ? AbortSignal.any([signal, timer.signal]) : timer.signal);
  } finally {
    cancel();
  }
}

export const shownTime = (ms: Millis): string => formatDuration(millisToNanos(ms));

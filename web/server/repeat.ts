/** Reruns work whenever the mirror (the server's cached copy of the cluster state) changes, with a limited rate. */
import { sleep, type Cancel, type Clock, type Millis } from '../../lib/clock.js';
import type { Mirror } from './mirror.js';

export interface Pace {
  /** The minimum time between two runs. */
  least: Millis;
  /** The work runs this often even if the mirror has not changed, since the mirror does not contain all data. */
  most: Millis;
}

/** The delay after a run is this many times the run's duration, so that slow work cannot keep a manager busy. */
const REST_FACTOR = 4;
const REST_MAX: Millis = 2_000;

/** Runs `work` now, and again after each change of the mirror. Rejects when `work` throws or `signal` is aborted. */
export async function repeat(
  { mirror, clock }: { mirror: Mirror; clock: Clock },
  signal: AbortSignal,
  { least, most }: Pace,
  work: () => Promise<void>,
): Promise<never> {
  for (;;) {
    const [start, seen] = [clock.monotonic(), mirror.changes];
    await work();
    await sleep(clock, Math.max(least, Math.min(REST_MAX, REST_FACTOR * (clock.monotonic() - start))), signal);
    if (mirror.changes !== seen) continue;
    await new Promise<void>((resolve) => {
      const wake = (): void => {
        for (const cancel of cancels) cancel();
        resolve();
      };
      const cancels: Cancel[] = [
        mirror.onChange(wake),
        clock.after(most - least, wake),
        () => signal.removeEventListener('abort', wake),
      ];
      signal.addEventListener('abort', wake);
    });
    signal.throwIfAborted();
  }
}

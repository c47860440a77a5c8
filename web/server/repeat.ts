import { sleep, type Cancel, type Clock, type Millis } from '../../lib/clock.js';
import type { Mirror } from './mirror.js';

export interface Pace {
  /** The least time between two answers. */
  least: Millis;
  /** The answer is computed this often even if the mirror has not changed, since the mirror does not have everything. */
  most: Millis;
}

/** The pause is this many times as long as the work took, so that it cannot keep a manager busy. */
const REST_FACTOR = 4;
const REST_MAX: Millis = 2_000;

/** Does `work` now and after changes of the mirror, until it throws or `signal` is aborted. Then it rejects. */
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

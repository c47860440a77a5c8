/** Reruns work whenever the mirror (the server's cached copy of the cluster state) changes, with a limited rate. */
import { sleep, type Cancel, type Clock, type Millis } from '../../lib/clock.js';
import type { ClusterMirror } from './mirror.js';

export interface RefreshInterval {
  /** The minimum time between two runs. */
  minMs: Millis;
  /** The work runs this often even if the mirror has not changed, since the mirror does not contain all data. */
  maxMs: Millis;
}

/** The delay after a run is this many times the run's duration, so that slow work cannot keep a manager busy. */
const DELAY_FACTOR = 4;
const DELAY_MAX_MS: Millis = 2_000;

/** Runs `work` now, and again after each change of the mirror. Rejects when `work` throws or `signal` is aborted. */
export async function repeatOnChange(
  { mirror, clock }: { mirror: ClusterMirror; clock: Clock },
  signal: AbortSignal,
  { minMs, maxMs }: RefreshInterval,
  work: () => Promise<void>,
): Promise<never> {
  for (;;) {
    const [start, changeCountBefore] = [clock.monotonic(), mirror.changeCount];
    await work();
    await sleep(clock, Math.max(minMs, Math.min(DELAY_MAX_MS, DELAY_FACTOR * (clock.monotonic() - start))), signal);
    if (mirror.changeCount !== changeCountBefore) continue;
    await new Promise<void>((resolve) => {
      const wake = (): void => {
        for (const cancel of cancels) cancel();
        resolve();
      };
      const cancels: Cancel[] = [
        mirror.onChange(wake),
        clock.after(maxMs - minMs, wake),
        () => signal.removeEventListener('abort', wake),
      ];
      signal.addEventListener('abort', wake);
    });
    signal.throwIfAborted();
  }
}

import type { Cancel, Clock, Millis } from '../../lib/clock.js';
import type { Store } from '../store/types.js';

interface WaitOptions {
  store: Pick<Store, 'watch'>;
  clock: Clock;
  signal: AbortSignal;
}

/**
 * Waits until `isMet` returns true, and checks it after each commit to the cluster store. Returns false after
 * `timeoutMs`. Rejects with the signal's reason if it is aborted.
 */
export async function waitForStore(
  { store, clock, signal }: WaitOptions,
  isMet: () => boolean,
  timeoutMs?: Millis,
): Promise<boolean> {
  signal.throwIfAborted();
  if (isMet()) return true;
  const cleanups: Cancel[] = [];
  return new Promise<boolean>((resolve, reject) => {
    const abort = (): void => reject(signal.reason as Error);
    signal.addEventListener('abort', abort);
    cleanups.push(() => signal.removeEventListener('abort', abort));
    cleanups.push(store.watch(() => isMet() && resolve(true)));
    if (timeoutMs !== undefined) cleanups.push(clock.after(timeoutMs, () => resolve(false)));
  }).finally(() => cleanups.forEach((cancel) => cancel()));
}

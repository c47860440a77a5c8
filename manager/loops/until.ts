import type { Cancel, Clock, Millis } from '../../lib/clock.js';
import type { Store } from '../store/types.js';

interface Waiter {
  store: Pick<Store, 'watch'>;
  clock: Clock;
  signal: AbortSignal;
}

/**
 * Waits until `isMet` returns true, and checks it after each commit. Returns false after `timeoutMs`. Rejects with the
 * signal's reason if it is aborted.
 */
export async function untilStored(
  { store, clock, signal }: Waiter,
  isMet: () => boolean,
  ms?: Millis,
): Promise<boolean> {
  signal.throwIfAborted();
  if (isMet()) return true;
  const cancels: Cancel[] = [];
  return new Promise<boolean>((resolve, reject) => {
    const abort = (): void => reject(signal.reason as Error);
    signal.addEventListener('abort', abort);
    cancels.push(() => signal.removeEventListener('abort', abort));
    cancels.push(store.watch(() => isMet() && resolve(true)));
    if (ms !== undefined) cancels.push(clock.after(ms, () => resolve(false)));
  }).finally(() => cancels.forEach((cancel) => cancel()));
}

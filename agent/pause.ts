import { sleep, type Cancel, type Clock, type Millis } from '../lib/clock.js';

/** Like `sleep`, for loops that check the signal themselves: an abort ends the pause without an error. */
export async function pause(clock: Clock, ms: Millis, signal: AbortSignal): Promise<void> {
  try {
    await sleep(clock, ms, signal);
  } catch (error) {
    if (!signal.aborted) throw error;
  }
}

/** More turns of the event loop than a connection needs. */
const STEPS = 8;

/**
 * Like `clock.after`, for the timeout of an answer. It is counted in steps, so time in which this process stood still,
 * and could not have read the answer, is mostly left out.
 */
export function afterListening(clock: Clock, ms: Millis, fn: () => void): Cancel {
  const step = (left: number): Cancel => clock.after(ms / STEPS, left > 1 ? () => (cancel = step(left - 1)) : fn);
  let cancel = step(STEPS);
  return () => cancel();
}

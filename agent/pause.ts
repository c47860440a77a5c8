import type { Cancel, Clock, Millis } from '../lib/clock.js';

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

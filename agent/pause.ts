/** Timer helpers for the agent's loops and timeouts. */
import type { Cancel, Clock, Millis } from '../lib/clock.js';

/** More turns of the event loop than a connection needs to deliver a response. */
const STEPS = 8;

/**
 * Like `clock.after`, for the timeout of a response. The time is counted in steps, so a period in which this process
 * was stalled, and could not have read the response, mostly does not count.
 */
export function afterListening(clock: Clock, ms: Millis, fn: () => void): Cancel {
  const step = (left: number): Cancel => clock.after(ms / STEPS, left > 1 ? () => (cancel = step(left - 1)) : fn);
  let cancel = step(STEPS);
  return () => cancel();
}

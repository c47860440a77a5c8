/** Timer helpers for the agent's loops and timeouts. */
import type { Cancel, Clock, Millis } from '../lib/clock.js';

/** More turns of the event loop than a connection needs to deliver a response. */
const TIMEOUT_STEPS = 8;

/**
 * Like `clock.after`, for the timeout of a response. The time is counted in steps, so a period in which this process
 * was stalled, and could not have read the response, mostly does not count.
 */
export function setResponseTimeout(clock: Clock, ms: Millis, fn: () => void): Cancel {
  const scheduleStep = (remaining: number): Cancel =>
    clock.after(ms / TIMEOUT_STEPS, remaining > 1 ? () => (cancel = scheduleStep(remaining - 1)) : fn);
  let cancel = scheduleStep(TIMEOUT_STEPS);
  return () => cancel();
}

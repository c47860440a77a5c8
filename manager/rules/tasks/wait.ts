/**
 * Computes the end of waits that begin at a stored time. That time may lie in the future, because the clock was set
 * back or another manager wrote it. Such clock skew at most doubles a wait. Pure.
 */
import { parseTime, type Millis } from '../../../lib/clock.js';
import type { Task } from '../../../proto/types.js';

/**
 * Returns when a wait of `ms` that began at `since` is over. If `since` lies more than `ms` in the future, the wait is
 * over now.
 */
export function computeWaitEnd(since: Millis, ms: Millis, now: Millis): Millis {
  return since - now > ms ? now : since + ms;
}

/** Returns the earliest time at which the task may start, according to `start_after`. */
export function computeStartTime({ created_at, start_after }: Task, now: Millis): Millis {
  if (start_after === '') return now;
  const created = parseTime(created_at);
  return computeWaitEnd(created, Math.max(0, parseTime(start_after) - created), now);
}

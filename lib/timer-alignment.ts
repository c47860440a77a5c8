/**
 * Aligns periodic timers to a common tick, so that the process wakes up less often. In an idle process, waking up with
 * cold caches costs more than the work. Ticks count from the start of the process, so different hosts do not send at
 * the same moment.
 */
import type { Clock, Millis } from './clock.js';

const TICK: Millis = 500;
/** Node.js rounds its timers, so one may fire just before its tick. */
const EARLY_TOLERANCE: Millis = 5;

/**
 * Returns the delay until the last tick within `period`. A period that is not a multiple of the tick is returned
 * unchanged.
 */
export function alignToTick(clock: Pick<Clock, 'monotonic'>, period: Millis): Millis {
  if (period < TICK || period % TICK !== 0) return period;
  return period + EARLY_TOLERANCE - ((clock.monotonic() + EARLY_TOLERANCE) % TICK);
}

/**
 * Lets the periodic work of one process share its wake-ups. At rest, waking up with cold caches costs more than the
 * work. The beats count from the start of the process, so different hosts do not send at the same moment.
 */
import type { Clock, Millis } from './clock.js';

const BEAT: Millis = 500;
/** Node.js rounds its timers, so one may fire just before its beat. */
const EARLY: Millis = 5;

/** Returns the wait until the last beat within `period`. A period that is no multiple of the beat stays as it is. */
export function onBeat(clock: Pick<Clock, 'monotonic'>, period: Millis): Millis {
  if (period < BEAT || period % BEAT !== 0) return period;
  return period + EARLY - ((clock.monotonic() + EARLY) % BEAT);
}

/**
 * A pure state machine that tells whether a container's exit is final. If somebody other than the agent has stopped a
 * task's container (an "outside stop"), the container may be started again, since `docker restart` begins like `docker
 * stop`. The agent learns of such a stop from the engine's events. The state is `watched` as long as no event was
 * missed.
 *
 *      watched ── events were missed ──> unwatched ── seen running ──> watched
 *      watched, unwatched ── a signal from somebody else ──> signalled
 *      unwatched, signalled ── seen ended ──> ended ── seen running ──> watched
 */
import type { Millis } from '../../lib/clock.js';

export type OutsideStop =
  /** Every event arrived, and none was a signal from somebody else. If the container exits, the exit is final. */
  | { readonly is: 'watched' }
  /** A signal may have been missed. */
  | { readonly is: 'unwatched' }
  /**
   * Somebody else has sent the container a signal. The container may run on for its stop grace period, so seeing it run
   * does not end this state.
   */
  | { readonly is: 'signalled' }
  /**
   * The container has exited, but may be restarted until `returnsUntil`. That time is monotonic and set once, so
   * changes of the date do not move it.
   */
  | { readonly is: 'ended'; readonly returnsUntil: Millis };

export const INITIAL_OUTSIDE_STOP: OutsideStop = { is: 'watched' };

/**
 * The longest expected gap between the stop and the start of a `docker restart`. The start itself does not count, since
 * the engine answers no request about a container while starting it.
 */
const RESTART_WINDOW: Millis = 1_000;
/** A slow engine also restarts slowly, so this multiple of its response time is added, up to the limit below. */
const SLOWNESS_FACTOR = 10;
const SLOWNESS_EXTRA_MAX: Millis = 14_000;

export const onEventsMissed = (state: OutsideStop): OutsideStop =>
  state.is === 'watched' ? { is: 'unwatched' } : state;
export const onOutsideSignal = (state: OutsideStop): OutsideStop =>
  state.is === 'ended' ? state : { is: 'signalled' };
export const onSeenRunning = (state: OutsideStop): OutsideStop =>
  state.is === 'signalled' ? state : INITIAL_OUTSIDE_STOP;

export interface ObservedExit {
  /** The current time, on the monotonic clock. */
  monotonic: Millis;
  /** How long ago the container exited. Negative if the date was set back since. */
  age: Millis;
  /** How long the engine took to answer the last inspection of the container. */
  answeredIn: Millis;
}

export function onSeenExited(state: OutsideStop, { monotonic, age, answeredIn }: ObservedExit): OutsideStop {
  if (state.is === 'watched' || state.is === 'ended') return state;
  const restartWindow = RESTART_WINDOW + Math.min(SLOWNESS_EXTRA_MAX, SLOWNESS_FACTOR * answeredIn);
  return { is: 'ended', returnsUntil: monotonic + Math.max(0, restartWindow - Math.max(0, age)) };
}

/**
 * Tracks whether somebody other than the agent may have stopped a task's container, and so may start it again: `docker
 * restart` begins like `docker stop`. A pure state machine, and a part of container-watch.ts.
 *
 *     watched ── events were missed ──> unwatched ── seen running ──> watched
 *     watched, unwatched ── a signal from somebody else ──> signalled
 *     unwatched, signalled ── seen ended ──> ended ── seen running ──> watched
 */
import type { Millis } from '../../lib/clock.js';

export type OutsideStop =
  /** Every event arrived, and none was a signal from somebody else. If the container exits, the exit is final. */
  | { readonly is: 'watched' }
  /** A signal may have been missed. */
  | { readonly is: 'unwatched' }
  /** The container may run on for its grace period, so seeing it run does not end this state. */
  | { readonly is: 'signalled' }
  /**
   * The container has exited, but may be restarted until `returnsUntil`. That time is monotonic and set once, so
   * changes of the date do not move it.
   */
  | { readonly is: 'ended'; readonly returnsUntil: Millis };

export const WATCHED: OutsideStop = { is: 'watched' };

/**
 * The longest expected gap between the stop and the start of a `docker restart`. The start itself does not count, since
 * the engine answers no request about a container while starting it.
 */
const RETURNS_WITHIN: Millis = 1_000;
/** A slow engine also restarts slowly, so this multiple of its response time is added, up to the limit below. */
const SLOWNESS_FACTOR = 10;
const SLOWNESS_MOST: Millis = 14_000;

export const missedEvents = (stop: OutsideStop): OutsideStop => (stop.is === 'watched' ? { is: 'unwatched' } : stop);
export const signalled = (stop: OutsideStop): OutsideStop => (stop.is === 'ended' ? stop : { is: 'signalled' });
export const seenRunning = (stop: OutsideStop): OutsideStop => (stop.is === 'signalled' ? stop : WATCHED);

export interface End {
  monotonic: Millis;
  /** How long ago the container exited. Negative if the date was set back since. */
  ago: Millis;
  /** How long the engine took to answer the last inspection of the container. */
  answeredIn: Millis;
}

export function seenEnded(stop: OutsideStop, { monotonic, ago, answeredIn }: End): OutsideStop {
  if (stop.is === 'watched' || stop.is === 'ended') return stop;
  const within = RETURNS_WITHIN + Math.min(SLOWNESS_MOST, SLOWNESS_FACTOR * answeredIn);
  return { is: 'ended', returnsUntil: monotonic + Math.max(0, within - Math.max(0, ago)) };
}

/** Paces an agent's heartbeats, and tells from their responses whether its manager keeps up. Pure. */
import type { Millis } from '../lib/clock.js';

/** Intervals without a response after which a manager counts as silent, besides twice the delay that it has reported. */
const SILENT_AFTER = 4;

/**
 * Time is counted in calls of `tick`. There are none while this process is stalled, so it does not blame the manager
 * for that time.
 */
export class HeartbeatPacer {
  /** By how much the managers are late, as they have last reported it. */
  delay: Millis = 0;
  /** Half of the heartbeat period, so that one late heartbeat does no harm. */
  interval: Millis = 0;
  /** Intervals since the first heartbeat that has no response, including that one. */
  #waited = 0;
  #skipped = 0;

  /** Whether a response has been missing for more than one interval. */
  get isOverdue(): boolean {
    return this.#waited > 1;
  }
  get isSilent(): boolean {
    return this.#waited > SILENT_AFTER + (2 * this.delay) / this.interval;
  }

  /** Any message from the manager counts. */
  recordResponse(): void {
    this.#waited = 0;
  }
  /**
   * Call it after each interval. Returns whether to send a heartbeat. Late managers get fewer, but enough for the grace
   * period. One without a response is repeated rarely: that shows whether the manager's host still acknowledges.
   */
  tick(): boolean {
    if (this.#waited > 0) return this.#waited++ % SILENT_AFTER === 0;
    if (this.#skipped++ < Math.min(2, Math.floor(this.delay / this.interval))) return false;
    this.#skipped = 0;
    this.#waited = 1;
    return true;
  }
}

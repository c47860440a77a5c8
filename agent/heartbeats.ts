/**
 * Paces an agent's heartbeats, and tells from the responses whether its manager keeps up. A response is "overdue" after
 * one interval, and the manager is "silent" (unresponsive) after several. The caller owns the timer.
 */
import type { Millis } from '../lib/clock.js';

/**
 * The number of intervals without a response after which a manager counts as silent. If the manager has reported that
 * it is running late, twice that delay is allowed on top.
 */
const SILENT_INTERVALS = 4;

/**
 * Measures time by counting calls of `tick`, not by the clock. While this process is stalled there are no calls, so our
 * own stall does not make the manager look unresponsive.
 */
export class HeartbeatPacer {
  /** How late the managers are in processing messages, as their last heartbeat response reported. */
  delay: Millis = 0;
  /** Half of the heartbeat period, so that one late heartbeat does no harm. */
  interval: Millis = 0;
  /**
   * The number of intervals since the oldest unanswered heartbeat, including the interval in which it was sent. 0 if no
   * response is outstanding.
   */
  #unansweredIntervals = 0;
  #skippedHeartbeats = 0;

  /** Whether a response has been missing for more than one interval. */
  get isOverdue(): boolean {
    return this.#unansweredIntervals > 1;
  }
  get isSilent(): boolean {
    return this.#unansweredIntervals > SILENT_INTERVALS + (2 * this.delay) / this.interval;
  }

  /** Call it for any message from the manager, not only for heartbeat responses. */
  recordResponse(): void {
    this.#unansweredIntervals = 0;
  }
  /**
   * Call this after each interval. Returns whether to send a heartbeat.
   *
   * If the managers report a delay, up to two heartbeats in a row are skipped. That lowers their load, and is not
   * enough for them to mark the node as down. While a heartbeat is unanswered, it is repeated only every
   * `SILENT_INTERVALS` intervals. The repeat shows whether the manager's host still acknowledges packets.
   */
  tick(): boolean {
    if (this.#unansweredIntervals > 0) return this.#unansweredIntervals++ % SILENT_INTERVALS === 0;
    if (this.#skippedHeartbeats++ < Math.min(2, Math.floor(this.delay / this.interval))) return false;
    this.#skippedHeartbeats = 0;
    this.#unansweredIntervals = 1;
    return true;
  }
}

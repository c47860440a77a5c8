/**
 * Tracks the wall-clock time of each node, as reported in its usage samples and `CompareClocks` calls. The readings are
 * only kept in memory.
 */
import type { Clock, Millis } from '../../../lib/clock.js';
import type { NodeClockReadings } from '../../../model/health/problem.js';

/** Nodes report every 10 or 15 seconds. */
const READING_MAX_AGE: Millis = 40_000;
const PLAUSIBLE_TIME_MAX: Millis = Date.UTC(9999, 0);

export class NodeClockTracker implements NodeClockReadings {
  readonly ownId: string;
  readonly #clock: Clock;
  /**
   * The latest reading by node id, oldest first. `time` is the node's wall-clock time. `at` is when the reading
   * arrived, on this manager's monotonic clock, so a reading stays correct when this manager's own clock is set.
   */
  readonly #readings = new Map<string, { time: Millis; at: Millis }>();

  constructor(ownId: string, clock: Clock) {
    this.ownId = ownId;
    this.#clock = clock;
  }

  /** Records a node's time. Ignores implausible values. */
  record(nodeId: string, time: Millis): void {
    if (!(time > 0 && time < PLAUSIBLE_TIME_MAX)) return;
    const now = this.#clock.monotonic();
    this.#readings.delete(nodeId);
    this.#readings.set(nodeId, { time, at: now });
    for (const [id, { at }] of this.#readings) {
      if (now - at <= READING_MAX_AGE) break;
      this.#readings.delete(id);
    }
  }

  getNodeTime(nodeId: string): Millis | undefined {
    if (nodeId === this.ownId) return this.#clock.now();
    const reading = this.#readings.get(nodeId);
    const age = reading ? this.#clock.monotonic() - reading.at : Infinity;
    return reading && age <= READING_MAX_AGE ? reading.time + age : undefined;
  }
}

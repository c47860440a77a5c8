/**
 * A clock for the timeouts of commands that report no progress. Its timers run slower while the host has no idle CPU,
 * since a command may then be waiting for one. swarmd does not notice that from its own speed: it has a higher weight.
 */
import type { CpuMeter } from '../../lib/bulk-throttle.js';
import { SECOND, type Cancel, type Clock, type Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';

const SAMPLE_INTERVAL: Millis = 5 * SECOND;
/** A host that has left less than this part of one core idle is saturated. */
const IDLE_CORES_MIN = 0.1;

export class LoadAwareClock implements Clock {
  readonly #clock: Clock;
  readonly #meter: Pick<CpuMeter, 'readHostTimes'>;

  constructor(clock: Clock, meter: Pick<CpuMeter, 'readHostTimes'>) {
    this.#clock = clock;
    this.#meter = meter;
  }

  now(): Millis {
    return this.#clock.now();
  }
  monotonic(): Millis {
    return this.#clock.monotonic();
  }
  after(ms: Millis, fn: () => void): Cancel {
    const interval = Math.min(ms, SAMPLE_INTERVAL);
    let cancel: Cancel;
    const wait = (left: Millis): void => {
      const { idle } = this.#meter.readHostTimes();
      cancel = this.#clock.after(interval, () => {
        const isSaturated = this.#meter.readHostTimes().idle - idle < IDLE_CORES_MIN * interval;
        const counted = isSaturated ? interval / limits.backup_slowdown_max : interval;
        if (counted < left) wait(left - counted);
        else fn();
      });
    };
    wait(ms);
    return () => cancel();
  }
}

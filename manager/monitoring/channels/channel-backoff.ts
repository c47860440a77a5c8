import { Backoff } from '../../../lib/backoff.js';
import type { Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import type { Random } from '../../../lib/random.js';
import { CHANNEL_KINDS } from './kinds/table.js';
import type { AlertChannelSpec, DeliveryResult } from './types.js';

/** The interval of periodic messages: pings to a dead man's switch, and repeats of firing alerts. */
export const PERIODIC_INTERVAL_MS = 60_000;

/**
 * Computes the delay between attempts to send to one alert channel (a receiver of alerts, such as a webhook): its rate
 * limit, and backoff after failures.
 */
export class ChannelBackoff {
  readonly #minInterval: Millis;
  readonly #backoff: Backoff;

  constructor({ kind }: AlertChannelSpec, random: Random) {
    const { minInterval, periodic } = CHANNEL_KINDS[kind];
    this.#minInterval = minInterval;
    this.#backoff = new Backoff({ first: 4_000, most: periodic ? PERIODIC_INTERVAL_MS : 300_000, random });
  }

  /**
   * Returns the time until the next message may be sent. `outcome.after` is the delay that the receiver has asked for
   * (Retry-After).
   */
  nextDelay(outcome: DeliveryResult): Millis {
    if (outcome.result !== 'failed') {
      this.#backoff.reset();
      return this.#minInterval;
    }
    const retryAfter = Math.min(outcome.after ?? 0, limits.channel_retry_after_ms_max);
    return Math.max(this.#minInterval, this.#backoff.next(), retryAfter);
  }
}

import { Backoff } from '../../../lib/backoff.js';
import type { Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import type { Random } from '../../../lib/random.js';
import { KINDS } from './kinds/table.js';
import type { ChannelSpec, Outcome } from './types.js';

/** The interval of periodic messages: pings to a dead man's switch, and repeats of firing alerts. */
export const REGULAR_MS = 60_000;

/** Computes the delay between attempts to send to one alert channel: its rate limit, and backoff after failures. */
export class Pace {
  readonly #gap: Millis;
  readonly #backoff: Backoff;

  constructor({ kind }: ChannelSpec, random: Random) {
    const { gap, regularly } = KINDS[kind];
    this.#gap = gap;
    this.#backoff = new Backoff({ first: 4_000, most: regularly ? REGULAR_MS : 300_000, random });
  }

  after(outcome: Outcome): Millis {
    if (outcome.result !== 'failed') {
      this.#backoff.reset();
      return this.#gap;
    }
    const asked = Math.min(outcome.after ?? 0, limits.channel_retry_after_ms_max);
    return Math.max(this.#gap, this.#backoff.next(), asked);
  }
}

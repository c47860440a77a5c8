import type { Clock, Millis } from '../../lib/clock.js';
import type { SwarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';

/** An error is shown to users only after this long. Most errors go away sooner, and are not worth reporting. */
const LASTING: Millis = 5_000;

/** By error code: how long a task retries before it fails. Other retryable errors have no limit. */
const PATIENCE: Partial<Record<SwarmError['code'], Millis>> = {
  ADDRESS_STILL_USED: limits.address_release_ms,
  NAME_STILL_USED: limits.engine_act_ms,
  IMAGE_AWAITED: limits.image_regain_ms,
  IMAGE_COPY_AWAITED: limits.image_copy_ms,
};

/**
 * Tracks the temporary errors that keep a task from its next step. An error is logged once as a warning, however often
 * it repeats.
 */
export class Hindrance {
  readonly #clock: Clock;
  readonly #log: Log;
  readonly #task: string;
  #last = '';
  #since: Millis = 0;
  /** When each error code first occurred since the last successful step. */
  readonly #waitsSince = new Map<string, Millis>();

  constructor(task: string, { clock, log }: { clock: Clock; log: Log }) {
    this.#task = task;
    this.#clock = clock;
    this.#log = log;
  }

  /** Logs the error. Returns true if it has lasted long enough that users should see it. */
  met(effect: string, err: string): boolean {
    const now = this.#clock.monotonic();
    const isNew = err !== this.#last;
    if (isNew) this.#since = now;
    this.#last = err;
    this.#log[isNew ? 'warn' : 'debug']({ task: this.#task, err }, `${effect} failed; trying again`);
    return now - this.#since >= LASTING;
  }
  passed(): void {
    this.#last = '';
  }
  /** Whether the task has waited too long for an address, a name or its image. */
  isStuck({ code }: SwarmError): boolean {
    const now = this.#clock.monotonic();
    const since = this.#waitsSince.get(code) ?? now;
    this.#waitsSince.set(code, since);
    return now - since > (PATIENCE[code] ?? Infinity);
  }
  /** Call this when a step has succeeded. The time for `hasTimedOut` starts again. */
  progressed(): void {
    this.#waitsSince.clear();
  }
}

import type { Clock, Millis } from '../../lib/clock.js';
import type { SwarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';

/** An error is shown to users only after this long. Most errors go away sooner, and are not worth reporting. */
const REPORT_AFTER: Millis = 5_000;

/**
 * By error code: how long a task retries before it fails. These codes mean that the task waits for its IP address or
 * container name to become free, or for the managers to send its image. Other retryable errors have no limit.
 */
const RETRY_TIMEOUTS: Partial<Record<SwarmError['code'], Millis>> = {
  ADDRESS_STILL_USED: limits.address_release_ms,
  NAME_STILL_USED: limits.engine_act_ms,
  IMAGE_AWAITED: limits.image_regain_ms,
  IMAGE_COPY_AWAITED: limits.image_copy_ms,
};

/**
 * Tracks the temporary errors that keep a task from its next step. An error is logged once as a warning, however often
 * it repeats.
 */
export class RetryTracker {
  readonly #clock: Clock;
  readonly #log: Log;
  readonly #taskId: string;
  #lastError = '';
  #lastErrorSince: Millis = 0;
  /** When each error code first occurred since the last successful step. */
  readonly #firstSeenByCode = new Map<string, Millis>();

  constructor(taskId: string, { clock, log }: { clock: Clock; log: Log }) {
    this.#taskId = taskId;
    this.#clock = clock;
    this.#log = log;
  }

  /**
   * Logs the error of a step, such as "create" or "start". Returns true if it has lasted long enough that users should
   * see it.
   */
  recordError(stepName: string, err: string): boolean {
    const now = this.#clock.monotonic();
    const isNew = err !== this.#lastError;
    if (isNew) this.#lastErrorSince = now;
    this.#lastError = err;
    this.#log[isNew ? 'warn' : 'debug']({ task: this.#taskId, err }, `${stepName} failed; trying again`);
    return now - this.#lastErrorSince >= REPORT_AFTER;
  }
  clearError(): void {
    this.#lastError = '';
  }
  /** Whether the task has waited too long for an IP address or a container name to become free, or for its image. */
  hasTimedOut({ code }: SwarmError): boolean {
    const now = this.#clock.monotonic();
    const since = this.#firstSeenByCode.getOrInsert(code, now);
    return now - since > (RETRY_TIMEOUTS[code] ?? Infinity);
  }
  /** Call this when a step has succeeded. The time for `hasTimedOut` starts again. */
  resetTimeouts(): void {
    this.#firstSeenByCode.clear();
  }
}

import type { Clock, Millis } from '../../lib/clock.js';
import type { SwarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';

/** Most obstacles pass sooner, and are not worth reporting. */
const LASTING: Millis = 5_000;

/** How long a task waits for what its container needs. */
const PATIENCE: Partial<Record<SwarmError['code'], Millis>> = {
  ADDRESS_STILL_USED: limits.address_release_ms,
  NAME_STILL_USED: limits.engine_act_ms,
  IMAGE_AWAITED: limits.image_regain_ms,
  IMAGE_COPY_AWAITED: limits.image_copy_ms,
};

/** A temporary error that keeps a task from its next step. It is logged once as a warning, however often it occurs. */
export class Hindrance {
  readonly #clock: Clock;
  readonly #log: Log;
  readonly #task: string;
  #last = '';
  #since: Millis = 0;
  /** By the code of the error. */
  readonly #waitsSince = new Map<string, Millis>();

  constructor(task: string, { clock, log }: { clock: Clock; log: Log }) {
    this.#task = task;
    this.#clock = clock;
    this.#log = log;
  }

  /** Returns true if the error lasts and users should see it. */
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
  /** A step has succeeded, so the time for `isStuck` starts again. */
  progressed(): void {
    this.#waitsSince.clear();
  }
}

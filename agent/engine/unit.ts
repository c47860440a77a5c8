/**
 * Interface to the container engine's service in the host's init system (a systemd unit). It lets the agent notice that
 * the engine is being stopped, and delay that stop. `systemd-unit.ts` implements it.
 */
import type { Cancel } from '../../lib/clock.js';
import type { EngineGuard } from '../../engine/client.js';

export interface EngineStop {
  /** Whether the whole host is shutting down. */
  withHost: boolean;
}

export interface EngineUnit {
  /** Must resolve before each request to the engine. Rejects while the engine is stopping or stopped. */
  readonly guard: EngineGuard;
  /**
   * Makes the next orderly stop or restart of the engine wait for `prepare`. Rejects like `guard` if a stop has already
   * begun.
   */
  delayStop(prepare: (stop: EngineStop) => Promise<void>): Promise<Cancel>;
}

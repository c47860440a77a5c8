/** Defaults for a service's specification, from Docker's reference of `service create`. */
import { nanosToMillis, type Millis } from '../../lib/clock.js';
import { makeUpdateConfig } from '../../proto/blank.js';
import type { TaskSpec, UpdateConfig } from '../../proto/types.js';

export const DEFAULT_STOP_GRACE_NANOS = 10e9;
export const DEFAULT_RESTART_DELAY_NANOS = 5e9;
export const DEFAULT_MONITOR_NANOS = 5e9;

export const createDefaultUpdateConfig = (): UpdateConfig =>
  makeUpdateConfig({ parallelism: 1, monitor: DEFAULT_MONITOR_NANOS });

/** Returns the longest stop grace period of these specs: how long a task may keep running after it is told to stop. */
export function getMaxStopGracePeriod(specs: readonly TaskSpec[]): Millis {
  const periods = specs.map(({ container_spec }) => container_spec.stop_grace_period ?? DEFAULT_STOP_GRACE_NANOS);
  return nanosToMillis(Math.max(0, ...periods));
}

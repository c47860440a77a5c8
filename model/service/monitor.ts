/**
 * Computes how long an update monitors a new task for failures. Pure.
 *
 * A task becomes `running` only after its health and readiness checks (`task.ready`) have passed once, but it may still
 * break soon afterwards. A crash shows at once, while a check needs several retries to notice a failure. So by default,
 * the time for those retries is added to the monitor period.
 */
import type { Millis, Nanos } from '../../lib/clock.js';
import type { TaskSpec, UpdateConfig } from '../../proto/types.js';
import { DEFAULT_MONITOR_NANOS, DEFAULT_STOP_GRACE_NANOS } from './defaults.js';
import { withReadyDefaults } from './ready-check.js';

/** How long a new task must run to show that it works. Even a version that crashes at startup runs for a moment. */
export const TRIAL_PERIOD_MS: Millis = 5_000;

/**
 * A service is stable only if no task has failed for this long: a version that crashes some time after each start looks
 * healthy most of the time.
 */
export const FAILURE_FREE_MS: Millis = 300_000;

/** Docker reference: "Dockerfile", HEALTHCHECK. */
export const DEFAULT_HEALTH_INTERVAL: Nanos = 30e9;

export interface MonitorPeriods {
  /** How long the update waits after its last task has begun to run. */
  finalWait: Nanos;
  /** During the update, a task that exits within this time after it began to run counts as a failure of the update. */
  failureWindow: Nanos;
}

/**
 * A check whose retries take longer than this does not extend the monitor period. The limit is lower for an update that
 * does not roll back: all old tasks are gone by then, so a late failure would only change the reported result.
 */
const MAX_CHECK_WAIT_NANOS = { rollback: 120e9, otherwise: 30e9 };

export function computeMonitorPeriods(config: UpdateConfig | null, task: TaskSpec): MonitorPeriods {
  if (config && hasCustomMonitor(config)) return { finalWait: config.monitor, failureWindow: config.monitor };
  const maxCheckWait =
    config?.failure_action === 'rollback' ? MAX_CHECK_WAIT_NANOS.rollback : MAX_CHECK_WAIT_NANOS.otherwise;
  const health = getHealthCheckTiming(task);
  const detectionTimes = [health, task.ready && withReadyDefaults(task.ready)].map((timing) =>
    timing ? computeDetectionTime(timing) : 0,
  );
  const finalWait = DEFAULT_MONITOR_NANOS + Math.max(0, ...detectionTimes.filter((time) => time <= maxCheckWait));
  if (!health) return { finalWait, failureWindow: finalWait };
  // Each check may hang until its timeout, and an unhealthy task exits only after its grace period.
  const maxExitDelay =
    health.retries * health.timeout + (task.container_spec.stop_grace_period ?? DEFAULT_STOP_GRACE_NANOS);
  return {
    finalWait,
    failureWindow: Math.max(finalWait, DEFAULT_MONITOR_NANOS + computeDetectionTime(health) + maxExitDelay),
  };
}

/**
 * Whether the user has chosen the monitor period. The default of 5 s does not count: commands store the default
 * whenever they store any other update setting, and Docker's clients send back the 5 s that the API showed them. 0
 * means unset.
 */
export const hasCustomMonitor = (config: UpdateConfig | null): boolean =>
  config !== null && config.monitor !== 0 && config.monitor !== DEFAULT_MONITOR_NANOS;

/** A health check that is only defined in the image does not count, since managers cannot see it. */
export const hasHealthOrReadyCheck = (task: TaskSpec): boolean => Boolean(task.ready ?? getHealthCheckTiming(task));

interface CheckTiming {
  interval: Nanos;
  timeout: Nanos;
  retries: number;
}

/** Returns how long a check needs to notice that a task is broken, if each attempt fails at once. */
export const computeDetectionTime = ({ interval, retries }: CheckTiming): Nanos => interval * retries;

/** Returns null if the spec has no health check. Managers cannot see a check that is only defined in the image. */
export function getHealthCheckTiming({ container_spec: { healthcheck: check } }: TaskSpec): CheckTiming | null {
  if (!check || check.test[0] === 'NONE') return null;
  // Docker reference: "Dockerfile", HEALTHCHECK.
  return {
    interval: check.interval || DEFAULT_HEALTH_INTERVAL,
    timeout: check.timeout || 30e9,
    retries: check.retries || 3,
  };
}

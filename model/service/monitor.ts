/**
 * How long an update watches a new task. Pure.
 *
 * A task runs only after its checks have passed once. What is still unknown then is whether it breaks soon afterwards.
 * A crash shows at once, but a check needs several rounds to notice. So by default, these rounds are added to the time.
 */
import type { Millis, Nanos } from '../../lib/clock.js';
import type { TaskSpec, UpdateConfig } from '../../proto/types.js';
import { DEFAULT_MONITOR_NANOS, DEFAULT_STOP_GRACE_NANOS } from './defaults.js';
import { completeCheck } from './ready-check.js';

/** Even a version that ends soon after its start runs for a moment. */
export const TRIAL_MS: Millis = 5_000;

/** Docker reference: "Dockerfile", HEALTHCHECK. */
export const DEFAULT_HEALTH_INTERVAL: Nanos = 30e9;

export interface Monitor {
  /** How long the update waits after its last task has begun to run. */
  waits: Nanos;
  /** While the update lasts, a task that ends within this time after it began to run has failed. */
  counts: Nanos;
}

/**
 * The longest time that a good update waits for a check. Without a rollback, a late failure would only change its
 * result, since all old tasks are gone by then.
 */
const PATIENCE = { rollback: 120e9, otherwise: 30e9 };

export function monitorOf(config: UpdateConfig | null, task: TaskSpec): Monitor {
  if (config && hasOwnMonitor(config)) return { waits: config.monitor, counts: config.monitor };
  const patience = config?.failure_action === 'rollback' ? PATIENCE.rollback : PATIENCE.otherwise;
  const health = healthRounds(task);
  const times = [health, task.ready && completeCheck(task.ready)].map((rounds) => (rounds ? timeToFail(rounds) : 0));
  const waits = DEFAULT_MONITOR_NANOS + Math.max(0, ...times.filter((time) => time <= patience));
  if (!health) return { waits, counts: waits };
  // Each check may hang until its timeout, and an unhealthy task ends only after its grace period.
  const ending = health.retries * health.timeout + (task.container_spec.stop_grace_period ?? DEFAULT_STOP_GRACE_NANOS);
  return { waits, counts: Math.max(waits, DEFAULT_MONITOR_NANOS + timeToFail(health) + ending) };
}

/** Commands store 5 s with any other setting of updates, and Docker's clients send back the 5 s that they are shown. */
export const hasOwnMonitor = (config: UpdateConfig | null): boolean =>
  config !== null && config.monitor !== 0 && config.monitor !== DEFAULT_MONITOR_NANOS;

/** A health check that only the image has is unknown here. */
export const hasCheck = (task: TaskSpec): boolean => Boolean(task.ready ?? healthRounds(task));

interface Rounds {
  interval: Nanos;
  timeout: Nanos;
  retries: number;
}

/** Returns how long a check needs to notice that a task is broken, if each round fails at once. */
export const timeToFail = ({ interval, retries }: Rounds): Nanos => interval * retries;

/** Null also for a check that only the image has, since managers do not know it. */
export function healthRounds({ container_spec: { healthcheck: check } }: TaskSpec): Rounds | null {
  if (!check || check.test[0] === 'NONE') return null;
  // Docker reference: "Dockerfile", HEALTHCHECK.
  return {
    interval: check.interval || DEFAULT_HEALTH_INTERVAL,
    timeout: check.timeout || 30e9,
    retries: check.retries || 3,
  };
}

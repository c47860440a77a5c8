import { nanosToMillis, type Millis } from '../../../lib/clock.js';
import { computeMonitorPeriods } from '../../../model/service/monitor.js';
import { isRollingBack } from '../../../model/service/update-state.js';
import type { Service, ServiceSpec, UpdateConfig } from '../../../proto/types.js';

/** The settings of a rolling update or rollback, with defaults applied and durations in milliseconds. */
export interface UpdateRules {
  /** How many slots are updated at once. Infinity means all. */
  parallelism: number;
  delay: Millis;
  /** How long the update monitors its last task. */
  monitor: Millis;
  /** A task that terminates within this time after it started running counts as a failure of the update. */
  failsWithin: Millis;
  failureAction: UpdateConfig['failure_action'];
  maxFailureRatio: number;
  isStartFirst: boolean;
}

/** Returns the service's update settings, or its rollback settings during a rollback. */
export const getUpdateRules = (service: Service): UpdateRules =>
  readUpdateRules(service.spec, isRollingBack(service) ? 'rollback_config' : 'update_config');

/**
 * The defaults are Docker's (reference, "docker service create"): --update-parallelism 1, pause on failure, stop first.
 */
export function readUpdateRules(spec: ServiceSpec, configKey: 'update_config' | 'rollback_config'): UpdateRules {
  const config = spec[configKey];
  const { finalWait: finalWaitNanos, failureWindow: failureWindowNanos } = computeMonitorPeriods(
    config,
    spec.task_template,
  );
  return {
    parallelism: config ? config.parallelism || Infinity : 1,
    delay: nanosToMillis(config?.delay ?? 0),
    monitor: nanosToMillis(finalWaitNanos),
    failsWithin: nanosToMillis(failureWindowNanos),
    failureAction: config?.failure_action ?? 'pause',
    maxFailureRatio: config?.max_failure_ratio ?? 0,
    isStartFirst: config?.order === 'start_first',
  };
}

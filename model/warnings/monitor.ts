/**
 * After a rolling update starts a new task, it monitors the task for a while, and can only roll back if the task fails
 * within that time. This warns about health and readiness checks that need longer than that to report a failure.
 */
import type { ServiceSpec } from '../../proto/types.js';
import { formatDuration } from '../../lib/units.js';
import { getHealthCheckTiming, computeMonitorPeriods, computeDetectionTime } from '../service/monitor.js';
import { withReadyDefaults } from '../service/ready-check.js';
import { createWarning, type Warning } from './warning.js';

/**
 * Only services that ask for rollbacks get this warning. The default monitor period covers their checks, unless the
 * checks are very slow. `finalWait` is how long an update waits after its last task has begun to run.
 */
export function listMonitorWarnings({ name, update_config, task_template: task }: ServiceSpec): Warning[] {
  if (update_config?.failure_action !== 'rollback') return [];
  const { finalWait } = computeMonitorPeriods(update_config, task);
  const checks = [
    { kind: 'health', rounds: getHealthCheckTiming(task), becomes: 'becomes unhealthy' },
    { kind: 'readiness', rounds: task.ready && withReadyDefaults(task.ready), becomes: 'stops being ready' },
  ];
  return checks.flatMap(({ kind, rounds: timing, becomes }) =>
    timing && computeDetectionTime(timing) > finalWait
      ? createWarning(
          'short_update_monitor',
          `${name}: its ${kind} check takes ${formatDuration(computeDetectionTime(timing))} to fail, but updates watch a new task only for ${formatDuration(finalWait)}: if it ${becomes} later, nothing is rolled back. Use a longer update monitor`,
        )
      : [],
  );
}

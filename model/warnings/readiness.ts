/**
 * Builds the warnings that are printed below a table of tasks, since the table's cells are too small for the reasons.
 * They explain why tasks fail their readiness check, or do not listen yet on the port to which their HTTP routes lead.
 */
import type { Task } from '../../proto/types.js';
import { getTaskReason } from '../reasons.js';
import { isRunningAndReady } from '../task/readiness.js';
import { isDesiredToRun } from '../task/state.js';

const hasClosedPort = ({ status }: Task): boolean =>
  status.err !== '' && (getTaskReason(status) === 'port_closed' || getTaskReason(status) === 'port_overdue');

/**
 * Returns one line for each service with such tasks, and another line if none of its tasks is ready. `isComplete` means
 * that `tasks` is not filtered.
 */
export function listReadinessWarnings(tasks: readonly Task[], isComplete: boolean): string[] {
  const desired = tasks.filter(isDesiredToRun).sort((a, b) => a.slot - b.slot);
  return [...Map.groupBy(desired, (task) => task.service_name)].flatMap(([name, serviceTasks]) => {
    const [first, ...others] = serviceTasks.filter(
      (task) => hasClosedPort(task) || getTaskReason(task.status) === 'not_ready',
    );
    if (!first) return [];
    const more = others.length === 0 ? '' : ` (and ${others.length} more)`;
    const subject = `${name}.${first.slot || first.node_id}${more}`;
    if (hasClosedPort(first)) return `${subject}: ${first.status.err}`;
    const warning = `${subject} is ${first.status.err}`;
    return isComplete && !serviceTasks.some(isRunningAndReady)
      ? [warning, `no task of ${name} is ready, so it gets no connections`]
      : [warning];
  });
}

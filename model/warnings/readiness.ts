/**
 * Explains below a task list why tasks are not ready, or have a closed port. The list itself has too little room for
 * the reason.
 */
import { groupBy } from '../../lib/group-by.js';
import type { Task } from '../../proto/types.js';
import { taskReason } from '../reasons.js';
import { runsReady } from '../task/readiness.js';
import { isWanted } from '../task/state.js';

const hasClosedPort = ({ status }: Task): boolean =>
  status.err !== '' && (taskReason(status) === 'port_closed' || taskReason(status) === 'port_overdue');

/**
 * Returns one line for each service with such tasks, and another line if none of its tasks is ready. `isComplete` means
 * that `tasks` is not filtered.
 */
export function readinessWarnings(tasks: readonly Task[], isAll: boolean): string[] {
  const wanted = tasks.filter(isWanted).sort((a, b) => a.slot - b.slot);
  return [...groupBy(wanted, (task) => task.service_name)].flatMap(([name, own]) => {
    const [first, ...others] = own.filter((task) => hasClosedPort(task) || taskReason(task.status) === 'not_ready');
    if (!first) return [];
    const more = others.length === 0 ? '' : ` (and ${others.length} more)`;
    const which = `${name}.${first.slot || first.node_id}${more}`;
    if (hasClosedPort(first)) return `${which}: ${first.status.err}`;
    const why = `${which} is ${first.status.err}`;
    return isAll && !own.some(runsReady) ? [why, `no task of ${name} is ready, so it gets no connections`] : [why];
  });
}

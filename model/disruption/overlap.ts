/**
 * Suggests the order stop-first after a failed start-first update: a lock that the old task holds can cause the
 * failure.
 */
import type { Service, Task } from '../../proto/types.js';
import { STACK_LABEL } from '../labels.js';
import { getTaskReason, type TaskReason } from '../reasons.js';
import { isDesiredToRun } from '../task/state.js';

const HANG_REASONS: readonly (TaskReason | undefined)[] = ['never_ready', 'port_overdue', 'unhealthy'];

const hasHungOrExited = ({ status }: Task): boolean =>
  HANG_REASONS.includes(getTaskReason(status)) || (status.state === 'failed' && getTaskReason(status) === undefined);

/** Returns advice if a task of the paused update has failed while the old task of its slot kept running. */
export function adviseOnOverlap({ spec, update_status: status }: Service, tasks: Iterable<Task>): string | undefined {
  if (status?.state !== 'paused' || spec.update_config?.order !== 'start_first') return undefined;
  const allTasks = [...tasks];
  const oldTasks = allTasks.filter((task) => task.created_at < status.started_at && isDesiredToRun(task));
  const hasOverlapped = allTasks.some(
    (task) =>
      task.created_at >= status.started_at &&
      !task.canary &&
      hasHungOrExited(task) &&
      oldTasks.some(({ slot, status: { state } }) => slot === task.slot && state === 'running'),
  );
  if (!hasOverlapped) return undefined;
  const setting = STACK_LABEL in spec.labels ? 'deploy.update_config.order: stop-first' : '--update-order stop-first';
  return `The old task ran meanwhile. If two must not run at once, set ${setting}`;
}

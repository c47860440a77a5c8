/**
 * Suggests the order stop-first after a failed start-first update: a lock that the old task holds can cause the
 * failure.
 */
import type { Service, Task } from '../../proto/types.js';
import { STACK_LABEL } from '../labels.js';
import { taskReason, type TaskReason } from '../reasons.js';
import { isWanted } from '../task/state.js';

const WAITS: readonly (TaskReason | undefined)[] = ['never_ready', 'port_overdue', 'unhealthy'];

const hasWaitedOrExited = ({ status }: Task): boolean =>
  WAITS.includes(taskReason(status)) || (status.state === 'failed' && taskReason(status) === undefined);

/** Returns advice if a task of the paused update has failed while the old task of its slot kept running. */
export function adviseOnOverlap({ spec, update_status: status }: Service, tasks: Iterable<Task>): string | undefined {
  if (status?.state !== 'paused' || spec.update_config?.order !== 'start_first') return undefined;
  const all = [...tasks];
  const old = all.filter((task) => task.created_at < status.started_at && isWanted(task));
  const hasOverlapped = all.some(
    (task) =>
      task.created_at >= status.started_at &&
      !task.canary &&
      hasWaitedOrExited(task) &&
      old.some(({ slot, status: { state } }) => slot === task.slot && state === 'running'),
  );
  if (!hasOverlapped) return undefined;
  const setting = STACK_LABEL in spec.labels ? 'deploy.update_config.order: stop-first' : '--update-order stop-first';
  return `The old task ran meanwhile. If two must not run at once, set ${setting}`;
}

/**
 * Decides which new tasks are the first start of an app upgrade. Such a task may be converting data, and stopping it
 * halfway would leave data that no version can open. Pure.
 */
import { millisToNanos, type Nanos } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { isSameImage } from '../../../model/app-upgrade/definition.js';
import { findCurrentAppUpgrade, hasRunWellSince } from '../../../model/app-upgrade/state.js';
import { isJob } from '../../../model/service/mode.js';
import type { Service, Task } from '../../../proto/types.js';
import { isRunningAsDesired } from '../../rules/tasks/task.js';
import { getUpdateRules } from '../../rules/tasks/update-rules.js';
import type { StoreView } from '../../store/types.js';

/**
 * Returns the `first_start_time` of a new task, or 0. `service` is in the task's version, and `slotTasks` are the
 * earlier tasks of its slot. `stopsFirst` is true if an old task stops before the new one starts.
 *
 * While old tasks serve, a quick verdict on the new version is worth more.
 */
export function computeFirstStartTime(
  view: StoreView,
  service: Service,
  slotTasks: readonly Task[],
  stopsFirst: boolean,
): Nanos {
  const upgrade = findCurrentAppUpgrade(service);
  if (!upgrade || isJob(service.spec)) return 0;
  const isOld = ({ spec }: Task): boolean => !isSameImage(spec.container_spec.image, upgrade.image);
  const attempts = slotTasks.slice(slotTasks.findLastIndex(isOld) + 1);
  const hasRun =
    attempts.some(({ running_since, ran_well }) => running_since !== '' || ran_well) ||
    hasRunWellSince(view.serviceRevisions.byService(service.id), upgrade);
  if (hasRun) return 0;
  const oldServing = [...view.tasks.byService(service.id)].filter(
    (task) => isRunningAsDesired(task, view) && isOld(task),
  );
  const stoppingCount = stopsFirst ? getUpdateRules(service).parallelism : 0;
  return oldServing.length > stoppingCount ? 0 : millisToNanos(limits.first_start_ms);
}

/**
 * Decides which "quick checks" a new task gets: health checks that its node runs early, without waiting for their
 * interval (agent/ready/quick-checks.ts). Pure.
 * - `from_start`: the checks begin at once, so the task may get traffic before its engine's first health check.
 * - `after_trial`: a single check after the task has run for a few seconds. It is chosen if a version that has not
 *   proven itself would otherwise take traffic from older tasks.
 * - `never`: no quick checks.
 */
import { parseTime } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { isTaskUp } from '../../../model/service/canary.js';
import { allowsQuickChecks } from '../../../model/service/first-check.js';
import { isJobService } from '../../../model/service/job-runs.js';
import { isRollingBack } from '../../../model/service/update-state.js';
import type { Service, Task } from '../../../proto/types.js';
import { getHeadStart } from '../../rules/tasks/head-start.js';
import type { ReconcilePlan } from '../../rules/tasks/plan.js';
import { isTaskOutdated, isRunningAsDesired } from '../../rules/tasks/task.js';
import { getUpdateRules } from '../../rules/tasks/update-rules.js';
import type { StoreMoment } from '../../store/types.js';

/**
 * `service` must have the specification of the new task's version. `stopsFirst` is true if an old task stops before the
 * new one starts. `plan.countSaferTasks` only caches the result of its argument.
 */
export function chooseQuickChecks(plan: ReconcilePlan, service: Service, stopsFirst: boolean): Task['quick_checks'] {
  const { view } = plan;
  const { update_config, rollback_config, task_template } = service.spec;
  if (isJobService(service)) return 'never';
  if (!allowsQuickChecks(task_template, isRollingBack(service) ? rollback_config : update_config)) return 'never';
  /** A slot may be restarted in an earlier version, which has run before. */
  const isEarlier = service.spec_version.index !== view.services.get(service.id)?.spec_version.index;
  if (isEarlier || isRollingBack(service)) return 'from_start';
  /** How many old tasks the update stops before their replacements start. The new task takes no traffic from those. */
  const stopFirstCount = stopsFirst ? getUpdateRules(service).parallelism : 0;
  return plan.countSaferTasks(() => countProvenOldTasks(plan, service)) > stopFirstCount ? 'after_trial' : 'from_start';
}

/**
 * Returns how many tasks of other versions are serving, or 0 once a task of the current version has run long enough. A
 * task is `unconfirmed` until it passes its engine's health check. The time that it has run while unconfirmed (its
 * "head start") does not count, since only quick checks had found it healthy.
 */
function countProvenOldTasks({ view, now }: StoreMoment, service: Service): number {
  const serving = [...view.tasks.byService(service.id)].filter(
    (task) => isRunningAsDesired(task, view) && isTaskUp(task),
  );
  const currentTasks = serving.filter((task) => !isTaskOutdated(task, service, view));
  const provesVersion = (task: Task): boolean =>
    !task.status.unconfirmed && now - parseTime(task.running_since) - getHeadStart(task) >= limits.young_version_ms;
  return currentTasks.some(provesVersion) ? 0 : serving.length - currentTasks.length;
}

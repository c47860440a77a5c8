/**
 * Decides which new tasks are the first start of an app upgrade. Such a task may be converting data, and stopping it
 * halfway would leave data that no version can open. Pure.
 */
import { millisToNanos, type Nanos } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { isSameImage } from '../../../model/app-upgrade/definition.js';
import { findCurrentAppUpgrade, hasRunWellSince, isAutoUpdated } from '../../../model/app-upgrade/state.js';
import { hasStore } from '../../../model/app-upgrade/stores.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { isRevisionInProgress } from '../../../model/revision/stack-history.js';
import { isJob } from '../../../model/service/mode.js';
import type { AppUpgrade, Service, Task } from '../../../proto/types.js';
import { listAppDirectories } from '../../rules/tasks/app-data.js';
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
  const mayConvert = listAppDirectories(view, service.spec).length > 0;
  if ((!mayConvert || wantsTimelyVerdict(view, service, upgrade)) && !hasStore(view, service.spec)) return 0;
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

/**
 * Whether the owner relies on the health check as written: Docker's clients do, and so does a rollback that a user has
 * asked for. Those of `x-auto-update` and of a commit are defaults.
 */
function wantsTimelyVerdict(view: StoreView, { id, spec, docker_semantics }: Service, upgrade: AppUpgrade): boolean {
  if (isAutoUpdated(view.serviceRevisions.byService(id), upgrade)) return false;
  if (docker_semantics || spec.update_config?.failure_action === 'rollback') return true;
  const deploy = view.stackRevisions.byStack(spec.labels[STACK_LABEL] ?? '').at(-1);
  return deploy?.rollback_on_failure === true && isRevisionInProgress(deploy) && !deploy.sources?.is_from_branch;
}

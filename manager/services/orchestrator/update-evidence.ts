/**
 * Finds the old tasks from which a rolling update judges whether the new version works. The task reaper, which deletes
 * terminated tasks, keeps these however small the history limit is. Otherwise the update would not see its failures.
 * Pure.
 */
import { isJobService } from '../../../model/service/job-runs.js';
import type { Service, Task } from '../../../proto/types.js';
import { toPreviousVersion } from '../../rules/tasks/track-record.js';
import { findLastServingTask } from '../../rules/tasks/slot-version.js';
import { exitedOnItsOwn, isTaskOutdated } from '../../rules/tasks/task.js';
import type { StoreView } from '../../store/types.js';
import { belongsToUpdate, findSettleTime } from './update-progress.js';

/** Whether the service's update is in progress, or is paused and can be resumed. */
export function isUpdateUnfinished({ update_status: status }: Service): boolean {
  const state = status?.state ?? 'none';
  return state !== 'none' && state !== 'completed' && state !== 'rollback_completed';
}

/**
 * `tasks` are the tasks of one slot, oldest first. Returns only a few of them, however often the slot has failed: the
 * last task of the previous version that ran, the update's first task and its predecessor, the update's first task that
 * started or failed, the last task that served, and the last task that exited by itself.
 */
export function findUpdateEvidence(tasks: readonly Task[], service: Service, view: StoreView): Set<Task> {
  const newest = tasks.at(-1);
  const isUpdateDue = newest !== undefined && !isJobService(service) && isTaskOutdated(newest, service, view);
  if (!isUpdateUnfinished(service) && !isUpdateDue) return new Set();
  const since = service.update_status?.started_at ?? '';
  const firstNewIndex = tasks.findIndex((task) => belongsToUpdate(task, service, since, view));
  const firstStartedOrFailed = tasks.find(
    (task) => belongsToUpdate(task, service, since, view) && findSettleTime(task) !== undefined,
  );
  const previousVersion = toPreviousVersion(service);
  // This task shows whether the previous version worked. The next update may begin before the current one has a result.
  const lastOfPrevious =
    previousVersion &&
    tasks.findLast((task) => task.running_since !== '' && !isTaskOutdated(task, previousVersion, view));
  const evidence = [
    lastOfPrevious,
    tasks[firstNewIndex - 1],
    tasks[firstNewIndex],
    firstStartedOrFailed,
    findLastServingTask(tasks, view),
    tasks.findLast(exitedOnItsOwn),
  ];
  return new Set(evidence.filter((task) => task !== undefined));
}

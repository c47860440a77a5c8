/**
 * Finds the tasks that an unfinished update needs in order to decide how it continues. The task reaper keeps them,
 * however small the history limit is, or the update would miss its failures. Pure.
 */
import { isJob } from '../../../model/service/job-runs.js';
import type { Service, Task } from '../../../proto/types.js';
import { versionBefore } from '../../rules/tasks/record.js';
import { lastToServe } from '../../rules/tasks/slot-version.js';
import { endedByItself, isDirty } from '../../rules/tasks/task.js';
import type { StoreView } from '../../store/types.js';
import { isOfUpdate, settledAt } from './update.js';

/** Whether the service's update is in progress, or is paused and can be resumed. */
export function isUnfinished({ update_status: status }: Service): boolean {
  const state = status?.state ?? 'none';
  return state !== 'none' && state !== 'completed' && state !== 'rollback_completed';
}

/** `tasks` are the tasks of one slot, oldest first. Returns only a few of them, however often the slot has failed. */
export function evidenceOf(tasks: readonly Task[], service: Service, view: StoreView): Set<Task> {
  const newest = tasks.at(-1);
  const isToBegin = newest !== undefined && !isJob(service) && isDirty(newest, service, view);
  if (!isUnfinished(service) && !isToBegin) return new Set();
  const since = service.update_status?.started_at ?? '';
  const fresh = tasks.findIndex((task) => isOfUpdate(task, service, since, view));
  const verdict = tasks.find((task) => isOfUpdate(task, service, since, view) && settledAt(task) !== undefined);
  const before = versionBefore(service);
  // This task shows whether the previous version worked. The next update may begin before the current one has a result.
  const witness = before && tasks.findLast((task) => task.running_since !== '' && !isDirty(task, before, view));
  const known = [
    witness,
    tasks[fresh - 1],
    tasks[fresh],
    verdict,
    lastToServe(tasks, view),
    tasks.findLast(endedByItself),
  ];
  return new Set(known.filter((task) => task !== undefined));
}

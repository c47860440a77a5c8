/**
 * Computes the outcome of a service's current version for its revision history: `well` (it has run stably), `failed` or
 * `untried`. Pure.
 */
import type { Millis } from '../../../lib/clock.js';
import { isJob } from '../../../model/service/job-runs.js';
import { isUpdatePaused, isUpdating } from '../../../model/service/update-state.js';
import { isWanted } from '../../../model/task/state.js';
import type { Service, ServiceRevision } from '../../../proto/types.js';
import type { Moment } from '../tasks/plan.js';
import { provenAt, recordOf } from '../tasks/record.js';
import { hasEnded, isDirty } from '../tasks/task.js';

type Outcome = ServiceRevision['outcome'];

/**
 * Judges a version that gets no more time, because it is being replaced or its tasks are being stopped. Any running
 * task counts in its favor.
 */
export function lastOutcomeOf(moment: Moment, service: Service): Outcome {
  if (service.stopped && isUpdating(service)) return 'untried'; // its update was cut short
  if (service.run_skipped) return 'well';
  const record = recordOf(moment, service);
  return record === 'well' && isUpdating(service) && hasEarlierTasks(moment, service) ? 'untried' : record;
}

/** Judges a version that stays in use. If `again` is set, the outcome may change at that time without any event. */
export function outcomeOf(moment: Moment, service: Service): { outcome: Outcome; again?: Millis } {
  const { view, now } = moment;
  if (isJob(service)) return { outcome: lastOutcomeOf(moment, service) };
  const isToBegin = service.update_status === null && hasEarlierTasks(moment, service);
  if (isUpdating(service) || isToBegin) return { outcome: 'untried' };
  const times = [...view.tasks.byService(service.id)]
    .filter((task) => task.running_since !== '' && !hasEnded(task) && !isDirty(task, service, view))
    .map((task) => provenAt(task, service));
  const again = times.reduce((next, at) => (at > now ? Math.min(next, at) : next), Infinity);
  const outcome = lastOutcomeOf(moment, service);
  if (again === Infinity) return { outcome };
  // All tasks must prove that a paused version has recovered. Otherwise, one proven task is enough.
  return isUpdatePaused(service) || times.some((at) => at <= now) ? { outcome, again } : { outcome: 'untried', again };
}

const hasEarlierTasks = ({ view }: Moment, service: Service): boolean =>
  [...view.tasks.byService(service.id)].some((task) => isWanted(task) && isDirty(task, service, view));

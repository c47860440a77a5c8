/** Judges the present version of a service for its history. Pure. */
import { parseTime, type Millis } from '../../lib/clock.js';
import { isUpdating } from '../../model/service/update-state.js';
import { isWanted } from '../../model/task/state.js';
import type { Service, ServiceRevision } from '../../proto/types.js';
import { isJob } from '../orchestrator/jobs.js';
import type { Moment } from '../orchestrator/plan.js';
import { recordOf } from '../orchestrator/record.js';
import { STEADY_MS } from '../orchestrator/restart.js';
import { hasEnded, isDirty } from '../orchestrator/task.js';

type Outcome = ServiceRevision['outcome'];

/** Judges a version that is being replaced. It gets no more time, so a task that runs counts for it. */
export function lastOutcomeOf(moment: Moment, service: Service): Outcome {
  const { view } = moment;
  if (service.run_skipped) return 'well';
  const record = recordOf(moment, service);
  if (record !== 'well') return record;
  const tasks = [...view.tasks.byService(service.id)];
  if (isJob(service)) {
    const run = tasks.filter((task) => !isDirty(task, service, view));
    const isDone = run.some(({ status }) => status.state === 'complete') && !run.some(isWanted);
    return isDone ? 'well' : 'untried';
  }
  const isPartial = isUpdating(service) && tasks.some((task) => isWanted(task) && isDirty(task, service, view));
  return isPartial ? 'untried' : 'well';
}

/** Judges a version that stays. With `again`, the outcome may change at that time without any event. */
export function outcomeOf(moment: Moment, service: Service): { outcome: Outcome; again?: Millis } {
  const { view, now } = moment;
  if (isUpdating(service)) return { outcome: 'untried' };
  const tasks = [...view.tasks.byService(service.id)];
  const isToBegin =
    service.update_status === null && tasks.some((task) => isWanted(task) && isDirty(task, service, view));
  if (isToBegin) return { outcome: 'untried' };
  const steadyAt = tasks
    .filter((task) => task.running_since !== '' && !hasEnded(task) && !isDirty(task, service, view))
    .reduce((first, task) => Math.min(first, parseTime(task.running_since) + STEADY_MS), Infinity);
  if (steadyAt > now && steadyAt !== Infinity) return { outcome: 'untried', again: steadyAt };
  return { outcome: lastOutcomeOf(moment, service) };
}

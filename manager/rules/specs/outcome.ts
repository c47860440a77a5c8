/**
 * Computes the outcome of a service's current version (its specification): `well` (it has run stably), `failed` or
 * `untried`. The outcome is stored in the service's history of versions, where rollbacks look for a good one.
 * `moment` is a view of the cluster store, with the current time. Pure.
 */
import type { Millis } from '../../../lib/clock.js';
import { isJobService } from '../../../model/service/job-runs.js';
import { isUpdatePaused, isUpdating } from '../../../model/service/update-state.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import type { Service, ServiceRevision } from '../../../proto/types.js';
import { computeProvenTime, judgeCurrentVersion } from '../tasks/track-record.js';
import { hasTerminated, isTaskOutdated } from '../tasks/task.js';
import type { StoreMoment } from '../../store/types.js';

type RevisionOutcome = ServiceRevision['outcome'];

/**
 * Judges a version for the last time, because it is being replaced or its tasks are being stopped. Any running task
 * counts in its favor. `run_skipped` marks a job that had already completed in this version.
 */
export function computeFinalOutcome(moment: StoreMoment, service: Service): RevisionOutcome {
  if (service.stopped && isUpdating(service)) return 'untried'; // its update was cut short
  if (service.run_skipped) return 'well';
  const outcome = judgeCurrentVersion(moment, service);
  return outcome === 'well' && isUpdating(service) && hasOutdatedTasks(moment, service) ? 'untried' : outcome;
}

/**
 * Judges a version that stays in use. If the result has `recheckAt`, the caller must judge again at that time, since
 * the outcome may then change without any event.
 */
export function computeCurrentOutcome(
  moment: StoreMoment,
  service: Service,
): { outcome: RevisionOutcome; recheckAt?: Millis } {
  const { view, now } = moment;
  if (isJobService(service)) return { outcome: computeFinalOutcome(moment, service) };
  const isUpdateAboutToStart = service.update_status === null && hasOutdatedTasks(moment, service);
  if (isUpdating(service) || isUpdateAboutToStart) return { outcome: 'untried' };
  /** For each running task of this version, the time at which it has run long enough to count as stable ("proven"). */
  const provenTimes = [...view.tasks.byService(service.id)]
    .filter((task) => task.running_since !== '' && !hasTerminated(task) && !isTaskOutdated(task, service, view))
    .map((task) => computeProvenTime(task, service));
  const recheckAt = provenTimes.reduce((next, at) => (at > now ? Math.min(next, at) : next), Infinity);
  const outcome = computeFinalOutcome(moment, service);
  if (recheckAt === Infinity) return { outcome };
  // Normally the version is `untried` until one task is proven. If its update was paused by a failure, `outcome` is
  // returned as it is: it is `failed` until all tasks are proven.
  return isUpdatePaused(service) || provenTimes.some((at) => at <= now)
    ? { outcome, recheckAt }
    : { outcome: 'untried', recheckAt };
}

const hasOutdatedTasks = ({ view }: StoreMoment, service: Service): boolean =>
  [...view.tasks.byService(service.id)].some((task) => isDesiredToRun(task) && isTaskOutdated(task, service, view));

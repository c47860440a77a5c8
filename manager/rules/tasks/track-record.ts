/**
 * Judges a version of a service by the stored tasks that were created from it. This "track record" is `well` (the
 * version has run stably), `failed` or `untried`. Rollbacks return to the last version that is `well`. A later crash
 * loop does not turn a good version into a bad one.
 *
 * Old tasks get deleted, so each task carries `ran_well` and `crashes`, which sum up its predecessors in the slot. A
 * new task may get traffic before the engine's first health check has passed. It is then `unconfirmed`, and that time
 * is its "head start". A "run" is the tasks of one execution of a job. `StoreMoment` is a view of the cluster store,
 * with the current time.
 */
import { parseTime, type Millis } from '../../../lib/clock.js';
import { isRateLimited } from '../../../lib/registry-refusal.js';
import { isSameTaskTemplate } from '../../../model/revision/version.js';
import { isGlobal, isJobService, isInCurrentRun } from '../../../model/service/job-runs.js';
import { getJobSize } from '../../../model/service/mode.js';
import { TRIAL_PERIOD_MS } from '../../../model/service/monitor.js';
import { isUpdateOnlyMonitoring, isUpdatePaused } from '../../../model/service/update-state.js';
import { isRunningAndReady } from '../../../model/task/readiness.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import type { Service, ServiceSpec, Task } from '../../../proto/types.js';
import type { StoreMoment } from '../../store/types.js';
import { computeUpdateRetryTime } from './due-times.js';
import { getHeadStart, computeHeadStartDelay } from './head-start.js';
import { countConsecutiveCrashes, STABLE_UPTIME_MS } from './restart.js';
import { exitedOnItsOwn, hasTerminated, isTaskOutdated, isFinished } from './task.js';
import { getUpdateRules } from './update-rules.js';
import { computeWaitEnd } from './wait.js';

export type TrackRecord = 'well' | 'failed' | 'untried';

/** Returns the track record of the service's current version. */
export function judgeCurrentVersion({ view, now }: StoreMoment, service: Service): TrackRecord {
  if (isJobService(service)) {
    // A new version of a scheduled job starts no run, so the current run may belong to an earlier version.
    const tasks = [...view.tasks.byService(service.id)];
    return judgeJobRuns(
      service,
      service.spec.schedule === '' ? tasks.filter((task) => isInCurrentRun(task, service)) : tasks,
    );
  }
  if (isUpdatePaused(service)) {
    // A user may have fixed the cause in the meantime, without resuming the update.
    const desiredTasks = [...view.tasks.byService(service.id)].filter(isDesiredToRun);
    const hasRecovered = desiredTasks.every(
      (task) =>
        !hasTerminated(task) &&
        !isTaskOutdated(task, service, view) &&
        !isFailingChecks(task) &&
        computeProvenTime(task, service) <= now,
    );
    return desiredTasks.length > 0 && hasRecovered ? 'well' : 'failed';
  }
  // While the update is still replacing tasks, a running task only counts once it has run stably.
  const isSuccessful =
    service.update_status?.state === 'updating' && !isUpdateOnlyMonitoring(service) ? hasRunStably : hasRunSuccessfully;
  let record: TrackRecord = 'untried';
  for (const task of view.tasks.byService(service.id)) {
    // A healthy canary proves nothing before its promotion. A failing canary pauses the update.
    // Nor does a task that has started ahead, and got no traffic.
    if (task.canary || task.prepared_ahead || isTaskOutdated(task, service, view)) continue;
    if (task.ran_well || (!isFailingChecks(task) && isSuccessful(task, service, now))) return 'well';
    // The crashed tasks themselves may already be deleted.
    if (exitedOnItsOwn(task) || task.crashes > 0) record = 'failed';
  }
  return record;
}

/** A job's version is good once one of its runs is complete. A long-running task proves nothing. */
function judgeJobRuns(job: Service, tasks: readonly Task[]): TrackRecord {
  const versionTasks = [...Map.groupBy(tasks, (task) => task.spec_version.index).values()]
    .filter(([first]) => first && isSameTaskTemplate(first.spec, job.spec.task_template))
    .flat();
  const runs = Map.groupBy(versionTasks, (task) => task.job_iteration?.index);
  if (runs.values().some((run) => isRunComplete(job, run))) return 'well';
  return versionTasks.some(hasFailed) ? 'failed' : 'untried';
}

function isRunComplete(job: Service, run: readonly Task[]): boolean {
  const slots = [...Map.groupBy(run, (task) => task.slot || task.node_id).values()];
  const isPendingOrFailed = (tasks: readonly Task[]): boolean =>
    tasks.some((task) => isDesiredToRun(task) || hasFailed(task));
  const unfinished = slots.filter((tasks) => !tasks.some(isFinished));
  return (
    slots.length - unfinished.length >= (isGlobal(job) ? 1 : getJobSize(job.spec).completions) &&
    !unfinished.some(isPendingOrFailed)
  );
}

const hasFailed = (task: Task): boolean => (exitedOnItsOwn(task) && !isFinished(task)) || task.crashes > 0;

/** Returns the track record of the service's previous version. */
export function judgePreviousVersion(moment: StoreMoment, service: Service): TrackRecord {
  const previous = toPreviousVersion(service);
  if (!previous) return 'untried';
  return isJobService(previous)
    ? judgeJobRuns(previous, [...moment.view.tasks.byService(service.id)])
    : judgeCurrentVersion(moment, previous);
}

/** Returns the service with its previous specification in place of the current one. */
export function toPreviousVersion(service: Service): Service | undefined {
  const { previous_spec: spec } = service;
  return spec ? { ...service, spec, spec_version: { index: 0 }, update_status: null } : undefined;
}

/**
 * Returns the `auto_update_status` (the state of the service's scheduled checks for a newer image) after a rollback to
 * `before`. It contains the failed image, so that the next check skips it.
 */
export function buildStatusAfterRollback({ spec, auto_update_status: status }: Service, before: ServiceSpec) {
  const { image } = spec.task_template.container_spec;
  return status && image !== before.task_template.container_spec.image ? { ...status, image } : status;
}

/**
 * Returns the `auto_update_status` after the rollback of an image that no node could pull. A retry is scheduled, since
 * the image itself is untested and the registry may recover soon. There is no retry if the registry is rate limiting.
 * `err` is the error of a rejected task, and `status.settled` is the scheduled time of the check that found the image.
 */
export function buildStatusAfterFailedPull({ auto_update_status: status }: Service, err: string, now: Millis) {
  if (!status) return null;
  if (isRateLimited(err)) {
    const problem = 'the newest image could not be pulled: the registry has had too many requests';
    return { ...status, image: '', problem, retry_at: '' };
  }
  const retry_at = computeUpdateRetryTime(status.schedule, parseTime(status.settled), now);
  return { ...status, image: '', problem: 'the newest image could not be pulled', retry_at };
}

/**
 * Returns how long a task of the current version must run before old tasks are stopped and the next batch begins.
 * Returns 0 once any task has run that long, and for a rollback, whose version has run before. A task's head start does
 * not count, nor does a task that gets no traffic: it is `withdrawn`, or has started ahead of its turn.
 */
export function computeTrialPeriod({ view, now }: StoreMoment, service: Service): Millis {
  if (service.update_status?.state === 'rollback_started') return 0;
  const trial = Math.min(getUpdateRules(service).monitor, TRIAL_PERIOD_MS);
  for (const task of view.tasks.byService(service.id)) {
    if (
      !isRunningAndReady(task) ||
      task.status.withdrawn ||
      task.prepared_ahead ||
      !isDesiredToRun(task) ||
      isTaskOutdated(task, service, view)
    )
      continue;
    if (computeWaitEnd(parseTime(task.running_since), trial + computeHeadStartDelay(task), now) <= now) return 0;
  }
  return trial;
}

/** Returns the fields in which a new task of the slot records how its predecessors did. */
export function summarizeSlotHistory(
  { view, now }: StoreMoment,
  tasks: readonly Task[],
  service: Service,
): Pick<Task, 'crashes' | 'ran_well'> {
  const last = tasks.at(-1);
  const isSameVersion = last !== undefined && !isTaskOutdated(last, service, view);
  return {
    crashes: countConsecutiveCrashes(last, service),
    ran_well: isSameVersion && (last.ran_well || hasRunSuccessfully(last, service, now)),
  };
}

/**
 * Whether the task completed, ran until it was stopped, or ran for long enough. Being stopped proves nothing if its
 * predecessors crashed.
 */
function hasRunSuccessfully(task: Task, service: Service, now: Millis): boolean {
  // A very short task is never reported as running.
  if (hasRunStably(task, service, now) || (exitedOnItsOwn(task) && isFinished(task))) return true;
  return task.running_since !== '' && !exitedOnItsOwn(task) && task.crashes === 0;
}

/** Whether the task runs, but fails its readiness check (`not_ready`) or health check (`withdrawn`). */
const isFailingChecks = ({ status }: Task): boolean =>
  status.state === 'running' && (status.not_ready || status.withdrawn);

/**
 * Returns the time after which a failure of the task no longer counts against its version, or Infinity if the task has
 * not started.
 */
export function computeProvenTime(task: Task, service: Service): Millis {
  const { running_since: since } = task;
  return since === ''
    ? Infinity
    : parseTime(since) +
        Math.max(getHeadStart(task), computeHeadStartDelay(task)) +
        Math.max(STABLE_UPTIME_MS, getUpdateRules(service).monitor);
}

function hasRunStably(task: Task, service: Service, now: Millis): boolean {
  if (task.running_since === '' || task.status.unconfirmed) return false;
  if (exitedOnItsOwn(task)) return parseTime(task.updated_at) >= computeProvenTime(task, service);
  const until = hasTerminated(task) ? parseTime(task.updated_at) : now;
  return until - parseTime(task.running_since) - getHeadStart(task) >= STABLE_UPTIME_MS;
}

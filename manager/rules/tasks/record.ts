/**
 * The track record of a version of a service, judged by the stored tasks that were created from it: `well` (the version
 * has run stably), `failed` or `untried`. Rollbacks return to the last version that is `well`. A later crash loop does
 * not turn a good version into a bad one.
 */
import { parseTime, type Millis } from '../../../lib/clock.js';
import { groupBy } from '../../../lib/group-by.js';
import { isRateLimited } from '../../../lib/registry-refusal.js';
import { isSameTask } from '../../../model/revision/version.js';
import { isGlobal, isJob, isOfCurrentRun } from '../../../model/service/job-runs.js';
import { jobSize } from '../../../model/service/mode.js';
import { TRIAL_MS } from '../../../model/service/monitor.js';
import { isOnlyWatched, isUpdatePaused } from '../../../model/service/update-state.js';
import { runsReady } from '../../../model/task/readiness.js';
import { isWanted } from '../../../model/task/state.js';
import type { Service, ServiceSpec, Task } from '../../../proto/types.js';
import { retryAt } from './due-times.js';
import { headStartOf, holdOf } from './head-start.js';
import type { Moment } from './plan.js';
import { crashesUpTo, STEADY_MS } from './restart.js';
import { endedByItself, hasEnded, isDirty, isDone } from './task.js';
import { rulesOf } from './update-rules.js';
import { waitsUntil } from './wait.js';

export type TrackRecord = 'well' | 'failed' | 'untried';

/** Returns the track record of the service's current version. */
export function recordOf({ view, now }: Moment, service: Service): TrackRecord {
  if (isJob(service)) {
    // A new version of a scheduled job starts no run, so the current run may belong to an earlier version.
    const tasks = [...view.tasks.byService(service.id)];
    return recordOfRuns(
      service,
      service.spec.schedule === '' ? tasks.filter((task) => isOfCurrentRun(task, service)) : tasks,
    );
  }
  if (isUpdatePaused(service)) {
    // A user may have fixed the cause in the meantime, without resuming the update.
    const wanted = [...view.tasks.byService(service.id)].filter(isWanted);
    const hasRecovered = wanted.every(
      (task) => !hasEnded(task) && !isDirty(task, service, view) && !isUnwell(task) && provenAt(task, service) <= now,
    );
    return wanted.length > 0 && hasRecovered ? 'well' : 'failed';
  }
  // While the update is still replacing tasks, a running task only counts once it has run stably.
  const didWell = service.update_status?.state === 'updating' && !isOnlyWatched(service) ? isSteady : didItsWork;
  let record: TrackRecord = 'untried';
  for (const task of view.tasks.byService(service.id)) {
    // A healthy canary proves nothing before its promotion. A failing canary pauses the update.
    if (task.canary || isDirty(task, service, view)) continue;
    if (task.ran_well || (!isUnwell(task) && didWell(task, service, now))) return 'well';
    // The crashed tasks themselves may already be deleted.
    if (endedByItself(task) || task.crashes > 0) record = 'failed';
  }
  return record;
}

/** A job's version is good once one of its runs is complete. A long-running task proves nothing. */
function recordOfRuns(job: Service, tasks: readonly Task[]): TrackRecord {
  const own = [...groupBy(tasks, (task) => task.spec_version.index).values()]
    .filter(([first]) => first && isSameTask(first.spec, job.spec.task_template))
    .flat();
  const runs = groupBy(own, (task) => task.job_iteration?.index);
  if ([...runs.values()].some((run) => isComplete(job, run))) return 'well';
  return own.some(hasFailed) ? 'failed' : 'untried';
}

function isComplete(job: Service, run: readonly Task[]): boolean {
  const places = [...groupBy(run, (task) => task.slot || task.node_id).values()];
  const isOpen = (tasks: readonly Task[]): boolean => tasks.some((task) => isWanted(task) || hasFailed(task));
  const rest = places.filter((tasks) => !tasks.some(isDone));
  return places.length - rest.length >= (isGlobal(job) ? 1 : jobSize(job.spec).completions) && !rest.some(isOpen);
}

const hasFailed = (task: Task): boolean => (endedByItself(task) && !isDone(task)) || task.crashes > 0;

/** Returns the track record of the service's previous version. */
export function previousRecord(moment: Moment, service: Service): TrackRecord {
  const before = versionBefore(service);
  if (!before) return 'untried';
  return isJob(before) ? recordOfRuns(before, [...moment.view.tasks.byService(service.id)]) : recordOf(moment, before);
}

/** Returns the service with its previous specification in place of the current one. */
export function versionBefore(service: Service): Service | undefined {
  const { previous_spec: spec } = service;
  return spec ? { ...service, spec, spec_version: { index: 0 }, update_status: null } : undefined;
}

/**
 * Returns the `auto_update_status` after a rollback to `before`. It contains the failed image, so that the next check
 * for newer images skips it.
 */
export function statusWithLeftImage({ spec, auto_update_status: status }: Service, before: ServiceSpec) {
  const { image } = spec.task_template.container_spec;
  return status && image !== before.task_template.container_spec.image ? { ...status, image } : status;
}

/**
 * Returns the `auto_update_status` after the rollback of an image that no node could pull. The pull is retried, since
 * the image itself is untested and the registry may recover soon, unless the registry is rate limiting. `err` is the
 * error of a rejected task.
 */
export function statusToRetry({ auto_update_status: status }: Service, err: string, now: Millis) {
  if (!status) return null;
  if (isRateLimited(err)) {
    const problem = 'the newest image could not be pulled: the registry has had too many requests';
    return { ...status, image: '', problem, retry_at: '' };
  }
  const retry_at = retryAt(status.schedule, parseTime(status.settled), now);
  return { ...status, image: '', problem: 'the newest image could not be pulled', retry_at };
}

/**
 * Returns how long a task of the current version must run before old tasks are stopped and the next batch begins.
 * Returns 0 once any task has run that long, and for a rollback, whose version has run before. A task's head start (the
 * time before the engine confirms its health) does not count.
 */
export function trialOf({ view, now }: Moment, service: Service): Millis {
  if (service.update_status?.state === 'rollback_started') return 0;
  const trial = Math.min(rulesOf(service).monitor, TRIAL_MS);
  for (const task of view.tasks.byService(service.id)) {
    if (!runsReady(task) || task.status.withdrawn || !isWanted(task) || isDirty(task, service, view)) continue;
    if (waitsUntil(parseTime(task.running_since), trial + holdOf(task), now) <= now) return 0;
  }
  return trial;
}

/** Returns the fields in which a new task of the slot records how its predecessors did. */
export function pastOf(
  { view, now }: Moment,
  tasks: readonly Task[],
  service: Service,
): Pick<Task, 'crashes' | 'ran_well'> {
  const last = tasks.at(-1);
  const isSame = last !== undefined && !isDirty(last, service, view);
  return { crashes: crashesUpTo(last, service), ran_well: isSame && (last.ran_well || didItsWork(last, service, now)) };
}

/**
 * Whether the task completed, ran until it was stopped, or ran for long enough. Being stopped proves nothing if its
 * predecessors crashed.
 */
function didItsWork(task: Task, service: Service, now: Millis): boolean {
  // A very short task is never reported as running.
  if (isSteady(task, service, now) || (endedByItself(task) && isDone(task))) return true;
  return task.running_since !== '' && !endedByItself(task) && task.crashes === 0;
}

/** Whether the task runs, but fails its readiness or health check. */
const isUnwell = ({ status }: Task): boolean => status.state === 'running' && (status.not_ready || status.withdrawn);

/**
 * Returns the time after which a failure of the task no longer counts against its version, or Infinity if the task has
 * not started.
 */
export function provenAt(task: Task, service: Service): Millis {
  const { running_since: since } = task;
  return since === ''
    ? Infinity
    : parseTime(since) + Math.max(headStartOf(task), holdOf(task)) + Math.max(STEADY_MS, rulesOf(service).monitor);
}

function isSteady(task: Task, service: Service, now: Millis): boolean {
  if (task.running_since === '' || task.status.unconfirmed) return false;
  if (endedByItself(task)) return parseTime(task.updated_at) >= provenAt(task, service);
  const until = hasEnded(task) ? parseTime(task.updated_at) : now;
  return until - parseTime(task.running_since) - headStartOf(task) >= STEADY_MS;
}

/**
 * Starts the runs of jobs that have a cron schedule. `schedule_status.settled` is the time up to which the schedule has
 * been handled.
 */
import { rfc3339 } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { currentIteration, isGlobal, isOfCurrentRun } from '../../../model/service/job-runs.js';
import type { Service, Task } from '../../../proto/types.js';
import { nodeName } from '../../rules/objects/resolve.js';
import { nextDue, settledUntil } from '../../rules/tasks/due-times.js';
import type { Moment, Plan } from '../../rules/tasks/plan.js';
import { isAlive, takesTasks } from '../../rules/tasks/task.js';
import { isUnderWay } from './reconcile-jobs.js';

const UNDER_WAY = 'the run before it was not over';
const TOO_LATE = 'no manager could start it within an hour';
/** A status lists at most this many nodes. */
const NAMED_MOST = 10;

/**
 * Starts or skips a run that is due. Returns true if it changes the job; later reconciliations then create the tasks.
 * One write both marks a scheduled time as handled and starts its run, so that each time counts once. Of several missed
 * times, only the last counts.
 */
export function followSchedule(plan: Plan, job: Service): boolean {
  const { now } = plan;
  const { schedule } = job.spec;
  const settled = settledUntil(job.schedule_status, schedule, now);
  if (settled === undefined) {
    const ended_run = isBusy(plan, job) ? 0 : currentIteration(job);
    const schedule_status = { schedule, settled: rfc3339(now), skipped: '', ended_run, overlapped_run: 0 };
    plan.updateService({ ...job, schedule_status });
    return true;
  }
  const { lookAgain, due } = nextDue(schedule, settled, now);
  if (lookAgain !== undefined) {
    plan.wake(lookAgain);
    return false;
  }
  const { starts, skipped } = due === undefined ? { starts: false, skipped: TOO_LATE } : judgeOverlap(plan, job);
  const { ended_run = 0 } = job.schedule_status ?? {};
  const overlapped_run = starts && skipped !== '' ? currentIteration(job) : 0;
  const schedule_status = { schedule, settled: rfc3339(due ?? now), skipped, ended_run, overlapped_run };
  plan.updateService({ ...(starts ? withNewRun(job) : job), schedule_status });
  return true;
}

/**
 * Returns whether a due run starts, and why it is skipped, entirely or on some nodes. In a global job, each node is
 * considered separately. A node that waits to retry a failed task counts as free: the new run replaces that attempt.
 */
function judgeOverlap(moment: Moment, job: Service): { starts: boolean; skipped: string } {
  if (!isBusy(moment, job)) return { starts: true, skipped: '' };
  if (!isGlobal(job)) return { starts: false, skipped: UNDER_WAY };
  const { tasks, nodes } = moment.view;
  const atWork = [...tasks.byService(job.id)].filter((task) => isOfCurrentRun(task, job) && isAtWork(task, moment));
  const busy = new Set(atWork.map(({ node_id }) => node_id));
  if (busy.size === 0) return { starts: true, skipped: '' };
  const all = [...nodes.values()];
  if (!all.some((node) => !busy.has(node.id) && takesTasks(node, job))) return { starts: false, skipped: UNDER_WAY };
  const names = all.filter(({ id }) => busy.has(id)).map((node) => nodeName(node) || node.id);
  const more = names.length > NAMED_MOST ? ` and ${names.length - NAMED_MOST} more` : '';
  return { starts: true, skipped: `${UNDER_WAY} on ${names.sort().slice(0, NAMED_MOST).join(', ')}${more}` };
}

const isBusy = (moment: Moment, job: Service): boolean => !isBetweenRuns(job) && isUnderWay(moment, job);
const isAtWork = (task: Task, { view }: Moment): boolean => task.desired_state === 'running' && isAlive(task, view);

/**
 * Moves the tasks that were still active when the schedule started a new run into that run. So they are not stopped,
 * and their nodes get no second task. Returns true if there are any.
 */
export function carryOver(plan: Plan, job: Service): boolean {
  const { overlapped_run: run = 0 } = job.schedule_status ?? {};
  if (run === 0) return false;
  for (const task of plan.view.tasks.byService(job.id))
    if (!plan.full && task.job_iteration?.index === run && isAtWork(task, plan))
      plan.moveToRun(task, currentIteration(job));
  return plan.changes.length > 0;
}

/**
 * Marks the run as ended if it has no work left. After that, it gets no more tasks when a node joins or the job is
 * scaled.
 */
export function endRun(plan: Plan, job: Service): void {
  const { schedule_status: status } = job;
  if (status && !isUnderWay(plan, job, { withLost: true }))
    plan.updateService({ ...job, schedule_status: { ...status, ended_run: currentIteration(job) } });
}

/**
 * Ends the current run of a stopped job, and resets the progress of its schedule, so that no missed run is made up
 * after the job is started. Returns true if it changes the job.
 */
export function suspendSchedule(plan: Plan, job: Service): boolean {
  if (job.spec.schedule === '' || (job.schedule_status?.schedule === '' && isBetweenRuns(job))) return false;
  const schedule_status = {
    schedule: '',
    settled: '',
    skipped: '',
    ended_run: currentIteration(job),
    overlapped_run: 0,
  };
  plan.updateService({ ...job, schedule_status });
  return true;
}

/** Whether the current run has ended, or the first run has not begun yet. */
export const isBetweenRuns = (job: Service): boolean => (job.schedule_status?.ended_run ?? 0) === currentIteration(job);

/** Starts a new run, as `service update --force` does. */
function withNewRun(job: Service): Service {
  const task_template = { ...job.spec.task_template, force_update: job.spec.task_template.force_update + 1 };
  const versions_before_runs = [...job.versions_before_runs, job.spec_version.index].slice(
    -limits.changes_while_editing_max,
  );
  return { ...job, spec: { ...job.spec, task_template }, versions_before_runs };
}

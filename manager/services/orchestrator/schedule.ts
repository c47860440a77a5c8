/** Starts the runs of jobs that have a schedule. */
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
 * Returns true if it changes the job. Later decisions then do the rest. One change both marks a time of the schedule as
 * done and starts its run, so that each time counts once. Of several missed times, only the last one counts.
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
 * Returns whether a run that is due starts, and why it does not, or not on all nodes. In a global job, each node is
 * judged by itself. One that waits to repeat a failed task is free: the new run takes the place of that attempt.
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
 * Moves the tasks that were at work when the schedule started a run into that run. So they are not stopped, and their
 * nodes get no second task. Returns true if there are any.
 */
export function carryOver(plan: Plan, job: Service): boolean {
  const { overlapped_run: run = 0 } = job.schedule_status ?? {};
  if (run === 0) return false;
  for (const task of plan.view.tasks.byService(job.id))
    if (!plan.full && task.job_iteration?.index === run && isAtWork(task, plan))
      plan.moveToRun(task, currentIteration(job));
  return plan.changes.length > 0;
}

/** Marks the run as over. After that, it gets no more tasks when a node joins or the job is scaled. */
export function endRun(plan: Plan, job: Service): void {
  const { schedule_status: status } = job;
  if (status && !isUnderWay(plan, job, { withLost: true }))
    plan.updateService({ ...job, schedule_status: { ...status, ended_run: currentIteration(job) } });
}

/**
 * Ends the present run of a stopped job, and forgets how far its schedule was followed. So no time is made up for after
 * the start. Returns true if it changes the job.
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

/** Whether the present run is over, or the first one has not begun yet. */
export const isBetweenRuns = (job: Service): boolean => (job.schedule_status?.ended_run ?? 0) === currentIteration(job);

/** Starts a new run, as `service update --force` does. */
function withNewRun(job: Service): Service {
  const task_template = { ...job.spec.task_template, force_update: job.spec.task_template.force_update + 1 };
  const versions_before_runs = [...job.versions_before_runs, job.spec_version.index].slice(
    -limits.changes_while_editing_max,
  );
  return { ...job, spec: { ...job.spec, task_template }, versions_before_runs };
}

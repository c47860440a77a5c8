/**
 * Starts the runs of jobs that have a cron schedule. A run is identified by its job iteration. In `schedule_status`,
 * `settled` is the time up to which the schedule has been handled, and `skipped` says why the last scheduled run did
 * not start. `ended_run` is the last run that is over, and `overlapped_run` a run that was still active on some nodes
 * when the next one started (0 if none). `plan` collects the writes of one transaction.
 */
import { formatRfc3339 } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { getCurrentIteration, isGlobal, isInCurrentRun } from '../../../model/service/job-runs.js';
import type { Service, Task } from '../../../proto/types.js';
import { getNodeName } from '../../rules/objects/resolve.js';
import { computeNextDue, findSettledTime } from '../../rules/tasks/due-times.js';
import type { ReconcilePlan } from '../../rules/tasks/plan.js';
import { mayHaveContainer, acceptsServiceTasks } from '../../rules/tasks/task.js';
import type { StoreMoment } from '../../store/types.js';
import { isRunInProgress } from './reconcile-jobs.js';

const OVERLAP_MESSAGE = 'the run before it was not over';
const TOO_LATE_MESSAGE = 'no manager could start it within an hour';
/** A status lists at most this many nodes. */
const NAMED_NODES_MAX = 10;

/**
 * Starts or skips a run that is due. Returns true if it changes the job; later reconciliations then create the tasks.
 * One write both marks a scheduled time as handled and starts its run, so that each time counts once. Of several missed
 * times, only the last counts, and it is skipped if it is over an hour ago (`due` is then undefined). If no run is due
 * yet, `lookAgain` says when to check again.
 */
export function applySchedule(plan: ReconcilePlan, job: Service): boolean {
  const { now } = plan;
  const { schedule } = job.spec;
  /**
   * Undefined if no leader has handled this schedule yet, or only one whose clock was far ahead. The schedule then
   * counts from now.
   */
  const handledUpTo = findSettledTime(job.schedule_status, schedule, now);
  if (handledUpTo === undefined) {
    const ended_run = isBusy(plan, job) ? 0 : getCurrentIteration(job);
    const schedule_status = { schedule, settled: formatRfc3339(now), skipped: '', ended_run, overlapped_run: 0 };
    plan.updateService({ ...job, schedule_status });
    return true;
  }
  const { lookAgain, due } = computeNextDue(schedule, handledUpTo, now);
  if (lookAgain !== undefined) {
    plan.scheduleWakeup(lookAgain);
    return false;
  }
  const { starts, skipped } =
    due === undefined ? { starts: false, skipped: TOO_LATE_MESSAGE } : decideOverlap(plan, job);
  const { ended_run = 0 } = job.schedule_status ?? {};
  const overlapped_run = starts && skipped !== '' ? getCurrentIteration(job) : 0;
  const schedule_status = { schedule, settled: formatRfc3339(due ?? now), skipped, ended_run, overlapped_run };
  plan.updateService({ ...(starts ? withNewRun(job) : job), schedule_status });
  return true;
}

/**
 * Returns whether a due run starts, and why it is skipped, entirely or on some nodes. In a global job, each node is
 * considered separately. A node that waits to retry a failed task counts as free: the new run replaces that attempt.
 */
function decideOverlap(moment: StoreMoment, job: Service): { starts: boolean; skipped: string } {
  if (!isBusy(moment, job)) return { starts: true, skipped: '' };
  if (!isGlobal(job)) return { starts: false, skipped: OVERLAP_MESSAGE };
  const { tasks, nodes } = moment.view;
  const activeTasks = [...tasks.byService(job.id)].filter(
    (task) => isInCurrentRun(task, job) && isActive(task, moment),
  );
  const busyNodeIds = new Set(activeTasks.map(({ node_id }) => node_id));
  if (busyNodeIds.size === 0) return { starts: true, skipped: '' };
  const allNodes = [...nodes.values()];
  if (!allNodes.some((node) => !busyNodeIds.has(node.id) && acceptsServiceTasks(node, job)))
    return { starts: false, skipped: OVERLAP_MESSAGE };
  const names = allNodes.filter(({ id }) => busyNodeIds.has(id)).map((node) => getNodeName(node) || node.id);
  const more = names.length > NAMED_NODES_MAX ? ` and ${names.length - NAMED_NODES_MAX} more` : '';
  return { starts: true, skipped: `${OVERLAP_MESSAGE} on ${names.sort().slice(0, NAMED_NODES_MAX).join(', ')}${more}` };
}

const isBusy = (moment: StoreMoment, job: Service): boolean => !isBetweenRuns(job) && isRunInProgress(moment, job);
const isActive = (task: Task, { view }: StoreMoment): boolean =>
  task.desired_state === 'running' && mayHaveContainer(task, view);

/**
 * Moves the tasks that were still active when the schedule started a new run into that run. So they are not stopped,
 * and their nodes get no second task. Returns true if there are any.
 */
export function carryOverTasks(plan: ReconcilePlan, job: Service): boolean {
  const { overlapped_run: run = 0 } = job.schedule_status ?? {};
  if (run === 0) return false;
  for (const task of plan.view.tasks.byService(job.id))
    if (!plan.isFull && task.job_iteration?.index === run && isActive(task, plan))
      plan.moveToRun(task, getCurrentIteration(job));
  return plan.changes.length > 0;
}

/**
 * Marks the run as ended if it has no work left. After that, it gets no more tasks when a node joins or the job is
 * scaled. Tasks on nodes that are down (`withLost`) still count as work.
 */
export function endScheduledRun(plan: ReconcilePlan, job: Service): void {
  const { schedule_status: status } = job;
  if (status && !isRunInProgress(plan, job, { withLost: true }))
    plan.updateService({ ...job, schedule_status: { ...status, ended_run: getCurrentIteration(job) } });
}

/**
 * Ends the current run of a stopped job, and resets the progress of its schedule, so that no missed run is made up
 * after the job is started. Returns true if it changes the job.
 */
export function suspendSchedule(plan: ReconcilePlan, job: Service): boolean {
  if (job.spec.schedule === '' || (job.schedule_status?.schedule === '' && isBetweenRuns(job))) return false;
  const schedule_status = {
    schedule: '',
    settled: '',
    skipped: '',
    ended_run: getCurrentIteration(job),
    overlapped_run: 0,
  };
  plan.updateService({ ...job, schedule_status });
  return true;
}

/** Whether the current run has ended, or the first run has not begun yet. */
export const isBetweenRuns = (job: Service): boolean =>
  (job.schedule_status?.ended_run ?? 0) === getCurrentIteration(job);

/**
 * Starts a new run, as `service update --force` does. `versions_before_runs` records the replaced version, so that a
 * user's concurrent change that is based on it is still accepted.
 */
function withNewRun(job: Service): Service {
  const task_template = { ...job.spec.task_template, force_update: job.spec.task_template.force_update + 1 };
  const versions_before_runs = [...job.versions_before_runs, job.spec_version.index].slice(
    -limits.changes_while_editing_max,
  );
  return { ...job, spec: { ...job.spec, task_template }, versions_before_runs };
}

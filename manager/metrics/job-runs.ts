/**
 * Tracks how the runs of jobs (services that run to completion) have ended, for the metrics. The cluster store has no
 * record of a run, so the outcome is derived from the run's tasks. A run is identified by its `iteration` number.
 */
import { parseTime, type Millis } from '../../lib/clock.js';
import { getSlotKey } from '../../model/convergence/observed.js';
import { getCurrentIteration, isGlobal, isJobService, isInCurrentRun } from '../../model/service/job-runs.js';
import { getJobSize } from '../../model/service/mode.js';
import { isDesiredToRun } from '../../model/task/state.js';
import type { Service, Task } from '../../proto/types.js';
import { exitedOnItsOwn, hasTerminated, isOnLostNode } from '../rules/tasks/task.js';
import { getSlotState } from '../services/orchestrator/slot.js';
import type { Commit, StoreMoment, StoreView } from '../store/types.js';
import type { CountedOutcome } from './outcomes.js';

export interface FinishedJobRun {
  iteration: number;
  outcome: 'succeeded' | 'failed';
  startedAt: Millis;
  endedAt: Millis;
}
export interface JobRunHistory {
  last: FinishedJobRun;
  lastSuccess: FinishedJobRun | undefined;
}

export class JobRunTracker {
  readonly #jobs = new Map<string, JobRunHistory>();

  get(jobId: string): JobRunHistory | undefined {
    return this.#jobs.get(jobId);
  }

  /** Derives the runs from the stored tasks. Called at the start, and after a raft snapshot has replaced the store. */
  rebuild(moment: StoreMoment): void {
    const { view } = moment;
    for (const id of this.#jobs.keys()) if (!view.services.get(id)) this.#jobs.delete(id);
    for (const job of [...view.services.values()].filter(isJobService)) {
      const runs = Map.groupBy([...view.tasks.byService(job.id)], (task) => task.job_iteration?.index ?? 0);
      for (const [iteration, tasks] of [...runs].sort(([a], [b]) => a - b)) {
        const run =
          iteration === getCurrentIteration(job)
            ? findFinishedCurrentRun(moment, job)
            : findSuccessfulRun(view, job, tasks);
        if (run) this.#record(job, run);
      }
    }
  }

  /** Returns an outcome, for the metrics to count, for each job run that has ended with this commit to the store. */
  handleCommit({ events }: Commit, moment: StoreMoment): CountedOutcome[] {
    const changedJobIds = new Set<string>();
    for (const { kind, action, object } of events) {
      if (kind === 'service' && action === 'remove') this.#jobs.delete(object.id);
      if (
        kind === 'task' &&
        action === 'update' &&
        object.job_iteration &&
        (hasTerminated(object) || !isDesiredToRun(object))
      )
        changedJobIds.add(object.service_id);
    }
    return [...changedJobIds].flatMap((jobId): CountedOutcome[] => {
      const job = moment.view.services.get(jobId);
      const run = job && findFinishedCurrentRun(moment, job);
      if (!run || !this.#record(job, run)) return [];
      return [{ topic: 'run', subject: jobId, outcome: run.outcome, took: run.endedAt - run.startedAt }];
    });
  }

  /** Returns false if the run, or a later one, is already recorded. */
  #record({ id }: Service, run: FinishedJobRun): boolean {
    const known = this.#jobs.get(id);
    if (known && known.last.iteration >= run.iteration) return false;
    this.#jobs.set(id, { last: run, lastSuccess: run.outcome === 'succeeded' ? run : known?.lastSuccess });
    return true;
  }
}

/** Returns undefined if the job's current run has not ended. */
function findFinishedCurrentRun({ view, now }: StoreMoment, job: Service): FinishedJobRun | undefined {
  const tasks = [...view.tasks.byService(job.id)].filter((task) => isInCurrentRun(task, job));
  const slots = groupIntoSlots(view, job, tasks);
  return slots?.every((slot) => getSlotState(slot, job, now) === 'finished') ? summarizeRun(slots) : undefined;
}

/**
 * For earlier runs, only success can be recognized: a run without it may have been cut short, or have lost tasks from
 * the history.
 */
function findSuccessfulRun(view: StoreView, job: Service, tasks: readonly Task[]): FinishedJobRun | undefined {
  const slots = groupIntoSlots(view, job, tasks);
  return slots?.every(hasCompletedTask) ? summarizeRun(slots) : undefined;
}

/** Returns undefined if not all slots have begun. A global job does not wait for nodes that are down or drained. */
function groupIntoSlots(view: StoreView, job: Service, tasks: readonly Task[]): Task[][] | undefined {
  const isRelevant = (task: Task): boolean =>
    exitedOnItsOwn(task) || (isDesiredToRun(task) && !isOnLostNode(task, view));
  const slots = [...Map.groupBy(tasks, getSlotKey).values()].filter(
    (slot) => !isGlobal(job) || slot.slice(-1).some(isRelevant),
  );
  return slots.length >= (isGlobal(job) ? 1 : getJobSize(job.spec).completions) ? slots : undefined;
}

const hasCompletedTask = (slot: readonly Task[]): boolean => slot.some(({ status }) => status.state === 'complete');

function summarizeRun(slots: readonly (readonly Task[])[]): FinishedJobRun {
  const tasks = slots.flat();
  return {
    iteration: tasks[0]?.job_iteration?.index ?? 0,
    outcome: slots.every(hasCompletedTask) ? 'succeeded' : 'failed',
    startedAt: tasks.reduce((first, task) => Math.min(first, parseTime(task.created_at)), Infinity),
    endedAt: tasks.reduce((last, task) => Math.max(last, parseTime(task.status.timestamp || task.updated_at)), 0),
  };
}

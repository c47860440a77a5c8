/**
 * Tracks how the runs of jobs have ended. The store has no record of a run, so this is derived from the run's tasks.
 */
import { parseTime, type Millis } from '../../lib/clock.js';
import { groupBy } from '../../lib/group-by.js';
import { slotOf } from '../../model/convergence/observed.js';
import { currentIteration, isGlobal, isJob, isOfCurrentRun } from '../../model/service/job-runs.js';
import { jobSize } from '../../model/service/mode.js';
import { isWanted } from '../../model/task/state.js';
import type { Service, Task } from '../../proto/types.js';
import type { Moment } from '../rules/tasks/plan.js';
import { endedByItself, hasEnded, isLost } from '../rules/tasks/task.js';
import { slotState } from '../services/orchestrator/slot.js';
import type { Commit, StoreView } from '../store/types.js';
import type { Outcome } from './outcomes.js';

export interface Run {
  iteration: number;
  outcome: 'succeeded' | 'failed';
  began: Millis;
  ended: Millis;
}
export interface PastRuns {
  last: Run;
  lastSuccess: Run | undefined;
}

export class JobRuns {
  readonly #jobs = new Map<string, PastRuns>();

  of(jobId: string): PastRuns | undefined {
    return this.#jobs.get(jobId);
  }

  /** Derives the runs from the stored tasks. Called at the start, and after a snapshot. */
  recall(moment: Moment): void {
    const { view } = moment;
    for (const id of this.#jobs.keys()) if (!view.services.get(id)) this.#jobs.delete(id);
    for (const job of [...view.services.values()].filter(isJob)) {
      const runs = groupBy([...view.tasks.byService(job.id)], (task) => task.job_iteration?.index ?? 0);
      for (const [iteration, tasks] of [...runs].sort(([a], [b]) => a - b)) {
        const run = iteration === currentIteration(job) ? presentRun(moment, job) : goodRun(view, job, tasks);
        if (run) this.#note(job, run);
      }
    }
  }

  /** Returns the runs that have ended with this commit. */
  follow({ events }: Commit, moment: Moment): Outcome[] {
    const touched = new Set<string>();
    for (const { kind, action, object } of events) {
      if (kind === 'service' && action === 'remove') this.#jobs.delete(object.id);
      if (kind === 'task' && action === 'update' && object.job_iteration && (hasEnded(object) || !isWanted(object)))
        touched.add(object.service_id);
    }
    return [...touched].flatMap((subject): Outcome[] => {
      const job = moment.view.services.get(subject);
      const run = job && presentRun(moment, job);
      if (!run || !this.#note(job, run)) return [];
      return [{ topic: 'run', subject, outcome: run.outcome, took: run.ended - run.began }];
    });
  }

  /** Returns false if the run, or a later one, is already recorded. */
  #note({ id }: Service, run: Run): boolean {
    const known = this.#jobs.get(id);
    if (known && known.last.iteration >= run.iteration) return false;
    this.#jobs.set(id, { last: run, lastSuccess: run.outcome === 'succeeded' ? run : known?.lastSuccess });
    return true;
  }
}

/** Returns undefined if the job's current run has not ended. */
function presentRun({ view, now }: Moment, job: Service): Run | undefined {
  const tasks = [...view.tasks.byService(job.id)].filter((task) => isOfCurrentRun(task, job));
  const slots = slotsOf(view, job, tasks);
  return slots?.every((slot) => slotState(slot, job, now) === 'finished') ? runOf(slots) : undefined;
}

/**
 * For earlier runs, only success can be recognized: a run without it may have been cut short, or have lost tasks from
 * the history.
 */
function goodRun(view: StoreView, job: Service, tasks: readonly Task[]): Run | undefined {
  const slots = slotsOf(view, job, tasks);
  return slots?.every(isDone) ? runOf(slots) : undefined;
}

/** Returns undefined if not all slots have begun. A global job does not wait for nodes that are down or drained. */
function slotsOf(view: StoreView, job: Service, tasks: readonly Task[]): Task[][] | undefined {
  const counts = (task: Task): boolean => endedByItself(task) || (isWanted(task) && !isLost(task, view));
  const slots = [...groupBy(tasks, slotOf).values()].filter((slot) => !isGlobal(job) || slot.slice(-1).some(counts));
  return slots.length >= (isGlobal(job) ? 1 : jobSize(job.spec).completions) ? slots : undefined;
}

const isDone = (slot: readonly Task[]): boolean => slot.some(({ status }) => status.state === 'complete');

function runOf(slots: readonly (readonly Task[])[]): Run {
  const tasks = slots.flat();
  return {
    iteration: tasks[0]?.job_iteration?.index ?? 0,
    outcome: slots.every(isDone) ? 'succeeded' : 'failed',
    began: tasks.reduce((first, task) => Math.min(first, parseTime(task.created_at)), Infinity),
    ended: tasks.reduce((last, task) => Math.max(last, parseTime(task.status.timestamp || task.updated_at)), 0),
  };
}

/**
 * Predicates for jobs: services whose tasks run to completion. Each change of a job's specification starts a new run.
 * The number of the current run is `job_status.job_iteration`, and the run's tasks carry that number.
 */
import { isJob, getServiceMode } from './mode.js';
import type { Service, Task } from '../../proto/types.js';

export const isJobService = ({ spec }: Service): boolean => isJob(spec);

/** Whether the service or job runs one task on each node. */
export const isGlobal = ({ spec }: Service): boolean =>
  getServiceMode(spec) === 'global' || getServiceMode(spec) === 'global_job';

/** Returns the number of the job's current run, or 0 if it has had none. */
export const getCurrentIteration = ({ job_status }: Service): number => job_status?.job_iteration?.index ?? 0;

export const isInCurrentRun = (task: Task, job: Service): boolean =>
  (task.job_iteration?.index ?? 0) === getCurrentIteration(job);

/** Whether the task counts toward the completions of the job's current run. */
export const isCompletedInCurrentRun = (task: Task, job: Service): boolean =>
  task.status.state === 'complete' && task.desired_state !== 'remove' && isInCurrentRun(task, job);

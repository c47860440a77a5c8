/**
 * Questions about jobs: services whose tasks are done when they end well. Each change of a job's specification starts a
 * new run. The number of the present run is `job_status.job_iteration`, and its tasks carry that number.
 */
import { isJob as isJobSpec, modeOf } from './mode.js';
import type { Service, Task } from '../../proto/types.js';

export const isJob = ({ spec }: Service): boolean => isJobSpec(spec);

/** Whether the service or job runs one task on each node. */
export const isGlobal = ({ spec }: Service): boolean => modeOf(spec) === 'global' || modeOf(spec) === 'global_job';

/** Returns the number of the job's present run. 0: it is no job, or it was stored before runs were counted. */
export const currentIteration = ({ job_status }: Service): number => job_status?.job_iteration?.index ?? 0;

/** Whether the task belongs to the job's present run. */
export const isOfCurrentRun = (task: Task, job: Service): boolean =>
  (task.job_iteration?.index ?? 0) === currentIteration(job);

/** Whether the task has done its part of the job's present run. */
export const isCompletion = (task: Task, job: Service): boolean =>
  task.status.state === 'complete' && task.desired_state !== 'remove' && isOfCurrentRun(task, job);

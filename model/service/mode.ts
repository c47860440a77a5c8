import type { ServiceSpec } from '../../proto/types.js';
import { differsInPolicies } from '../volume/policy.js';

export type ServiceModeName = 'replicated' | 'global' | 'replicated_job' | 'global_job';

/** The mode of a service. A complete specification has one. */
export function modeOf({ mode }: Pick<ServiceSpec, 'mode'>): ServiceModeName {
  if (mode.global) return 'global';
  if (mode.replicated_job) return 'replicated_job';
  return mode.global_job ? 'global_job' : 'replicated';
}

/** Whether the service is a job, whose tasks are meant to end. */
export function isJob({ mode }: Pick<ServiceSpec, 'mode'>): boolean {
  return Boolean(mode.replicated_job ?? mode.global_job);
}

/** Whether the service is a job that runs after each change, and not by a schedule. */
export const isOneOffJob = (spec: ServiceSpec): boolean => isJob(spec) && spec.schedule === '';

/**
 * Returns how many tasks of a replicated job should run at once, and how many slots (1 to `completions`) must complete.
 */
export function jobSize({ mode }: Pick<ServiceSpec, 'mode'>): { concurrent: number; completions: number } {
  // Docker Engine API, ServiceSpec.Mode.ReplicatedJob: MaxConcurrent defaults to 1, TotalCompletions to MaxConcurrent.
  const concurrent = mode.replicated_job?.max_concurrent || 1;
  return { concurrent, completions: mode.replicated_job?.total_completions || concurrent };
}

/**
 * Whether a job starts a new run with this specification, which replaces `before`. With a schedule, it does so only if
 * `force_update` was raised: by a user, or by the leader at a time of the schedule.
 */
export function isNewRun(spec: ServiceSpec, before?: ServiceSpec): boolean {
  if (!isJob(spec)) return false;
  if (spec.schedule === '') return !before || !differsInPolicies(before, spec);
  // Some clients omit this number, and do not want a new run.
  return before !== undefined && before.task_template.force_update < spec.task_template.force_update;
}

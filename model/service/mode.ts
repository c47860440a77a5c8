import type { ServiceSpec } from '../../proto/types.js';
import { differsOnlyInPolicies } from '../volume/policy.js';

export type ServiceModeName = 'replicated' | 'global' | 'replicated_job' | 'global_job';

export function getServiceMode({ mode }: Pick<ServiceSpec, 'mode'>): ServiceModeName {
  if (mode.global) return 'global';
  if (mode.replicated_job) return 'replicated_job';
  return mode.global_job ? 'global_job' : 'replicated';
}

/** Whether the service is a job, whose tasks run to completion. */
export function isJob({ mode }: Pick<ServiceSpec, 'mode'>): boolean {
  return Boolean(mode.replicated_job ?? mode.global_job);
}

/** Whether the service is a job that runs after each change, and not on a schedule. */
export const isOneOffJob = (spec: ServiceSpec): boolean => isJob(spec) && spec.schedule === '';

/**
 * Returns how many tasks of a replicated job should run at once, and how many slots (1 to `completions`) must complete.
 */
export function getJobSize({ mode }: Pick<ServiceSpec, 'mode'>): { concurrent: number; completions: number } {
  // Docker Engine API, ServiceSpec.Mode.ReplicatedJob: MaxConcurrent defaults to 1, TotalCompletions to MaxConcurrent.
  const concurrent = mode.replicated_job?.max_concurrent || 1;
  return { concurrent, completions: mode.replicated_job?.total_completions || concurrent };
}

/**
 * Whether a job is executed again when `spec` replaces `before`. A job without a schedule runs again after any change,
 * except one that only affects its policies, such as backup settings. A scheduled job runs again only if `force_update`
 * was incremented, either by a user or by the leader at a scheduled time.
 */
export function isNewRun(spec: ServiceSpec, before?: ServiceSpec): boolean {
  if (!isJob(spec)) return false;
  if (spec.schedule === '') return !before || !differsOnlyInPolicies(before, spec);
  // Some clients omit `force_update` without wanting a new run, so only an increase counts.
  return before !== undefined && before.task_template.force_update < spec.task_template.force_update;
}

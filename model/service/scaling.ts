/** Applies a user's request to scale a service. */
import { swarmError } from '../../lib/errors.js';
import type { ReplicatedJob } from '../../proto/gen/swarm/v1/ReplicatedJob.js';
import { makeServiceSpec } from '../../proto/objects.js';
import type { ServiceSpec } from '../../proto/types.js';
import { getJobSize } from './mode.js';
import { findReplicaLimitProblem } from './replica-limits.js';

const createUsageError = (why: string) => swarmError('USAGE', { why });

/** Returns the specification that `service scale` stores. Throws USAGE. */
export function buildScaledSpec(before: ServiceSpec, count: number): ServiceSpec {
  const spec = makeServiceSpec(before);
  const { replicated, replicated_job: job } = spec.mode;
  if (!replicated && !job) throw createUsageError('scale can only be used with replicated or replicated-job mode');
  setTaskCount(spec, count);
  validateAutoscaledReplicas(spec);
  return spec;
}

/** Rejects a number of replicas that the autoscaler would override at once. Throws USAGE. */
export function validateAutoscaledReplicas(spec: ServiceSpec): void {
  const problem = findReplicaLimitProblem(spec);
  if (problem !== undefined) throw createUsageError(problem);
}

export function setTaskCount(spec: ServiceSpec, count: number): void {
  spec.mode = spec.mode.replicated_job
    ? { replicated_job: validateJobSize({ max_concurrent: getJobSize(spec).concurrent, total_completions: count }) }
    : { replicated: { replicas: count } };
}

/** Rejects zero, which the API would interpret as the default. Throws USAGE. */
export function validateJobSize(job: ReplicatedJob): ReplicatedJob {
  if (job.max_concurrent === 0 || job.total_completions === 0) {
    throw createUsageError(
      'a replicated job needs at least one task: --replicas and --max-concurrent must be 1 or more',
    );
  }
  return job;
}

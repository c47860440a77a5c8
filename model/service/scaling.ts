/** Applies a user's request to scale a service. */
import { swarmError } from '../../lib/errors.js';
import type { ReplicatedJob } from '../../proto/gen/swarm/v1/ReplicatedJob.js';
import { makeServiceSpec } from '../../proto/objects.js';
import type { ServiceSpec } from '../../proto/types.js';
import { jobSize } from './mode.js';
import { beyondLimits } from './replica-limits.js';

const refuse = (why: string) => swarmError('USAGE', { why });

/** Returns the specification that `service scale` stores. Throws USAGE. */
export function scaled(before: ServiceSpec, count: number): ServiceSpec {
  const spec = makeServiceSpec(before);
  const { replicated, replicated_job: job } = spec.mode;
  if (!replicated && !job) throw refuse('scale can only be used with replicated or replicated-job mode');
  setTasks(spec, count);
  checkAutoscaled(spec);
  return spec;
}

/** Rejects a number of replicas that the autoscaler would override at once. Throws USAGE. */
export function checkAutoscaled(spec: ServiceSpec): void {
  const why = beyondLimits(spec);
  if (why !== undefined) throw refuse(why);
}

export function setTasks(spec: ServiceSpec, count: number): void {
  spec.mode = spec.mode.replicated_job
    ? { replicated_job: checkedJob({ max_concurrent: jobSize(spec).concurrent, total_completions: count }) }
    : { replicated: { replicas: count } };
}

/** Rejects zero, which the API would interpret as the default. Throws USAGE. */
export function checkedJob(job: ReplicatedJob): ReplicatedJob {
  if (job.max_concurrent === 0 || job.total_completions === 0) {
    throw refuse('a replicated job needs at least one task: --replicas and --max-concurrent must be 1 or more');
  }
  return job;
}

/** Sets the number of a service's tasks, as a user asks for it. */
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

/** Refuses a number of replicas from the user that the managers would replace at once, because of autoscaling. */
export function checkAutoscaled(spec: ServiceSpec): void {
  const why = beyondLimits(spec);
  if (why !== undefined) throw refuse(why);
}

export function setTasks(spec: ServiceSpec, count: number): void {
  spec.mode = spec.mode.replicated_job
    ? { replicated_job: checkedJob({ max_concurrent: jobSize(spec).concurrent, total_completions: count }) }
    : { replicated: { replicas: count } };
}

/** Refuses zero, which would mean the default. */
export function checkedJob(job: ReplicatedJob): ReplicatedJob {
  if (job.max_concurrent === 0 || job.total_completions === 0) {
    throw refuse('a replicated job needs at least one task: --replicas and --max-concurrent must be 1 or more');
  }
  return job;
}

/**
 * The mode of a service and its number of tasks. Errors have Docker's messages (docker/cli,
 * cli/command/service/opts.go).
 */
import { swarmError } from '../../lib/errors.js';
import type { ServiceMode } from '../../proto/gen/swarm/v1/ServiceMode.js';
import { jobSize } from '../../model/service/mode.js';
import { checkedJob, setTasks } from '../../model/service/scaling.js';
import type { ServiceSpec } from '../../proto/types.js';
import { parseCount } from './units.js';

export interface ModeFlags {
  mode?: string;
  replicas?: string;
  maxConcurrent?: string;
  replicasMaxPerNode?: string;
}

const refuse = (why: string) => swarmError('USAGE', { why });
const REPLICAS = 'replicas can only be used with replicated or replicated-job mode';
const PER_NODE = 'replicas-max-per-node can only be used with replicated or replicated-job mode';
const CONCURRENT = 'max-concurrent can only be used with replicated-job mode';

/** Returns the mode that the flags of `service create` select. */
export function readMode(flags: ModeFlags): ServiceMode {
  const { mode = 'replicated' } = flags;
  const replicas = flags.replicas === undefined ? undefined : parseCount('--replicas', flags.replicas);
  const concurrent =
    flags.maxConcurrent === undefined ? undefined : parseCount('--max-concurrent', flags.maxConcurrent);
  switch (mode) {
    case 'replicated':
      if (concurrent !== undefined) throw refuse(CONCURRENT);
      return { replicated: { replicas: replicas ?? 1 } };
    case 'replicated-job': {
      const most = concurrent ?? replicas ?? 1;
      return { replicated_job: checkedJob({ max_concurrent: most, total_completions: replicas ?? most }) };
    }
    case 'global':
    case 'global-job':
      if (replicas !== undefined) throw refuse(REPLICAS);
      if (flags.replicasMaxPerNode !== undefined && flags.replicasMaxPerNode !== '0') throw refuse(PER_NODE);
      if (concurrent !== undefined) throw refuse(CONCURRENT);
      return mode === 'global' ? { global: {} } : { global_job: {} };
    default:
      throw refuse(`unknown mode: ${mode}, only replicated, global, replicated-job and global-job supported`);
  }
}

/** Applies `service update --replicas`. */
export function setReplicas(spec: ServiceSpec, flag: string, value: string): void {
  const { replicated, replicated_job: job } = spec.mode;
  if (!replicated && !job) throw refuse('replicas can only be used with replicated mode');
  setTasks(spec, parseCount(flag, value));
}

/** Applies `service update --max-concurrent`. */
export function setConcurrency(spec: ServiceSpec, flag: string, value: string): void {
  if (!spec.mode.replicated_job) throw refuse(CONCURRENT);
  const max_concurrent = parseCount(flag, value);
  spec.mode = { replicated_job: checkedJob({ max_concurrent, total_completions: jobSize(spec).completions }) };
}

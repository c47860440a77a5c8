/**
 * The mode of a service and its number of tasks. Errors have Docker's messages (docker/cli,
 * cli/command/service/opts.go).
 */
import { swarmError } from '../../lib/errors.js';
import type { ServiceMode } from '../../proto/gen/swarm/v1/ServiceMode.js';
import { getJobSize } from '../../model/service/mode.js';
import { validateJobSize, setTaskCount } from '../../model/service/scaling.js';
import type { ServiceSpec } from '../../proto/types.js';
import { parseCount } from './units.js';

export interface ModeFlags {
  mode?: string;
  replicas?: string;
  maxConcurrent?: string;
  replicasMaxPerNode?: string;
}

const usageError = (why: string) => swarmError('USAGE', { why });
const REPLICAS_ERROR = 'replicas can only be used with replicated or replicated-job mode';
const PER_NODE_ERROR = 'replicas-max-per-node can only be used with replicated or replicated-job mode';
const CONCURRENT_ERROR = 'max-concurrent can only be used with replicated-job mode';

/** Returns the mode that the flags of `service create` select. */
export function parseServiceMode(flags: ModeFlags): ServiceMode {
  const { mode = 'replicated' } = flags;
  const replicas = flags.replicas === undefined ? undefined : parseCount('--replicas', flags.replicas);
  const concurrent =
    flags.maxConcurrent === undefined ? undefined : parseCount('--max-concurrent', flags.maxConcurrent);
  switch (mode) {
    case 'replicated':
      if (concurrent !== undefined) throw usageError(CONCURRENT_ERROR);
      return { replicated: { replicas: replicas ?? 1 } };
    case 'replicated-job': {
      const maxConcurrent = concurrent ?? replicas ?? 1;
      return {
        replicated_job: validateJobSize({
          max_concurrent: maxConcurrent,
          total_completions: replicas ?? maxConcurrent,
        }),
      };
    }
    case 'global':
    case 'global-job':
      if (replicas !== undefined) throw usageError(REPLICAS_ERROR);
      if (flags.replicasMaxPerNode !== undefined && flags.replicasMaxPerNode !== '0') throw usageError(PER_NODE_ERROR);
      if (concurrent !== undefined) throw usageError(CONCURRENT_ERROR);
      return mode === 'global' ? { global: {} } : { global_job: {} };
    default:
      throw usageError(`unknown mode: ${mode}, only replicated, global, replicated-job and global-job supported`);
  }
}

/** Applies `service update --replicas`. */
export function setReplicas(spec: ServiceSpec, flag: string, value: string): void {
  const { replicated, replicated_job: job } = spec.mode;
  if (!replicated && !job) throw usageError('replicas can only be used with replicated mode');
  setTaskCount(spec, parseCount(flag, value));
}

/** Applies `service update --max-concurrent`. */
export function setConcurrency(spec: ServiceSpec, flag: string, value: string): void {
  if (!spec.mode.replicated_job) throw usageError(CONCURRENT_ERROR);
  const max_concurrent = parseCount(flag, value);
  spec.mode = { replicated_job: validateJobSize({ max_concurrent, total_completions: getJobSize(spec).completions }) };
}

/** Validates the mode of a service specification: its number of tasks, autoscaling, and the settings of jobs. */
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { computeNextScheduledTime } from '../../../model/service/schedule.js';
import { isJob } from '../../../model/service/mode.js';
import type { Autoscale } from '../../../proto/gen/swarm/v1/Autoscale.js';
import type { ServiceSpec } from '../../../proto/types.js';
import { fieldError, specError } from './errors.js';

/** Above 100, because one task may use many CPUs. */
const CPU_PERCENT_MAX = 10_000;
/**
 * The highest autoscaling target for tasks with a CPU limit, in percent of that limit. The autoscaler only adds tasks
 * when usage is a tenth above the target. Such tasks never exceed their limit, and often stay a little below it, so a
 * higher target might never trigger.
 */
const LIMITED_PERCENT_MAX = 80;
/** Values from here on are negative numbers that were stored as unsigned integers. */
const WRAPPED_NEGATIVE_MIN = 2 ** 63;

/**
 * Checks the number of tasks, and rejects settings that jobs cannot have. Computing the next scheduled time throws for
 * an invalid schedule.
 */
export function checkMode(spec: ServiceSpec): void {
  const { replicated, replicated_job: job } = spec.mode;
  if (replicated) checkTaskCount(replicated.replicas, 'Number of replicas must be non-negative', 'replicas');
  if (job) {
    checkTaskCount(job.max_concurrent, 'Maximum concurrent jobs must not be negative', 'tasks that run at once');
    checkTaskCount(job.total_completions, 'Total completed jobs must not be negative', 'completions');
  }
  if (spec.autoscale) checkAutoscale(spec, spec.autoscale);
  if (isJob(spec) && spec.update_config) throw specError('Jobs may not have an update config');
  if (spec.schedule === '') return;
  if (!isJob(spec)) throw specError('only jobs have a schedule: use the mode replicated-job or global-job');
  computeNextScheduledTime(spec.schedule, 0);
}

function checkAutoscale({ mode, task_template }: ServiceSpec, { min, max, cpu_percent }: Autoscale): void {
  if (!mode.replicated) throw specError('only a replicated service can be scaled by its load');
  if (min < 1) throw fieldError('autoscale min', min, 'one or more');
  if (max < min) throw fieldError('autoscale max', max, `${min} or more, since min is ${min}`);
  checkTaskCount(max, `invalid autoscale max: it must be from ${min} to ${limits.service_tasks_max}`, 'replicas');
  if (cpu_percent < 1 || cpu_percent > CPU_PERCENT_MAX)
    throw fieldError('autoscale cpu', cpu_percent, `a percentage from 1 to ${CPU_PERCENT_MAX}`);
  if (task_template.resources?.limits?.nano_cpus && cpu_percent > LIMITED_PERCENT_MAX) {
    const why = 'since no task can use more than its CPU limit';
    throw fieldError('autoscale cpu', cpu_percent, `a percentage from 1 to ${LIMITED_PERCENT_MAX}, ${why}`);
  }
}

function checkTaskCount(value: number, negativeMessage: string, what: string): void {
  if (value < 0 || value >= WRAPPED_NEGATIVE_MIN) throw specError(negativeMessage);
  if (value > limits.service_tasks_max) {
    throw swarmError('LIMIT_REACHED', { what: `the number of ${what} (${value})`, limit: limits.service_tasks_max });
  }
}

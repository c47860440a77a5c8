/** Describes the delays that an update's own settings cause, for progress output. */
import type { Nanos } from '../../lib/clock.js';
import type { Service } from '../../proto/types.js';
import { formatDuration } from '../../lib/units.js';
import { computeMonitorPeriods } from '../service/monitor.js';

/** Shorter delays are not mentioned: they end before a user wonders why nothing happens. */
const MIN_REPORTED_DELAY: Nanos = 10e9;

/**
 * Describes the configured delay or monitoring period during which an update starts no task. `slots` has one value for
 * each slot: true if its task of the new version runs, false if that task is not running yet, and undefined if there is
 * no such task yet. While any is false, the update waits for that task, so there is no delay to describe.
 */
export function describeUpdateDelay(
  { spec, update_status: status }: Service,
  slots: readonly (boolean | undefined)[],
): string | undefined {
  const config = status?.state === 'rollback_started' ? spec.rollback_config : spec.update_config;
  if (slots.includes(false)) return undefined;
  if (!slots.includes(undefined))
    return describeMonitorDelay(computeMonitorPeriods(config, spec.task_template).finalWait);
  return describeIfLong('the next tasks follow after a delay of', config?.delay ?? 0);
}

export const describeMonitorDelay = (duration: Nanos): string | undefined =>
  describeIfLong('all tasks run, and are watched for', duration);

const describeIfLong = (text: string, duration: Nanos): string | undefined =>
  duration < MIN_REPORTED_DELAY ? undefined : `${text} ${formatDuration(duration)}`;

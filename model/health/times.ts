/**
 * All alert timings are multiples of one setting (`--alert-delay`), so that they keep their order when a user changes
 * it.
 */
import { nanosToMillis, type Millis, type Nanos } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { formatDuration } from '../../lib/units.js';
import type { Cluster } from '../../proto/types.js';

const DEFAULT_DELAY: Nanos = 30e9;

export interface AlertTimes {
  /** The unit of the rules' delays. */
  delay: Millis;
  /** How long a new leader gives nodes and tasks to come back, before the delay of any rule begins. */
  leaderGrace: Millis;
  /** How long a problem must be absent to count as resolved. */
  resolveAfter: Millis;
  /**
   * How long a one-time event counts as a problem. This is long enough for a leader that is elected right after the
   * event.
   */
  event: Millis;
}

export function computeAlertTimes(cluster: Cluster | undefined): AlertTimes {
  const delay = nanosToMillis(cluster?.spec.alert_delay || DEFAULT_DELAY);
  return { delay, leaderGrace: 2 * delay, resolveAfter: 4 * delay, event: 10 * delay };
}

/** Throws INVALID_FIELD. */
export function validateAlertDelay(delay: Nanos): void {
  if (delay >= 1e9 && delay <= 600e9) return;
  throw swarmError('INVALID_FIELD', { field: 'alert-delay', value: formatDuration(delay), expected: '1s to 10m' });
}

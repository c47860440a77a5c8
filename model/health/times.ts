/** All times of alerts are multiples of one setting, so that they keep their order when a user changes it. */
import { nanosToMillis, type Millis, type Nanos } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { formatDuration } from '../../lib/units.js';
import type { Cluster } from '../../proto/types.js';

const DEFAULT_DELAY: Nanos = 30e9;

export interface Times {
  /** The unit of the rules' waiting times. */
  delay: Millis;
  /** How long a new leader leaves nodes and tasks to return, before any waiting time begins. */
  settle: Millis;
  /** How long a problem must be gone to be over. */
  calm: Millis;
  /** How long an event counts as a problem. That is enough for a leader that is elected right after it. */
  event: Millis;
}

export function timesOf(cluster: Cluster | undefined): Times {
  const delay = nanosToMillis(cluster?.spec.alert_delay || DEFAULT_DELAY);
  return { delay, settle: 2 * delay, calm: 4 * delay, event: 10 * delay };
}

/** Throws INVALID_FIELD. */
export function checkAlertDelay(delay: Nanos): void {
  if (delay >= 1e9 && delay <= 600e9) return;
  throw swarmError('INVALID_FIELD', { field: 'alert-delay', value: formatDuration(delay), expected: '1s to 10m' });
}

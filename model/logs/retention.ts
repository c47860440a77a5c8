import { DAY, MINUTE, nanosToMillis, type Millis } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { formatMillis, formatSize } from '../../lib/units.js';
import type { LogRetention } from '../../proto/gen/swarm/v1/LogRetention.js';

export const DEFAULT_LOG_AGE: Millis = 14 * DAY;
export const DEFAULT_LOG_BYTES = 2 ** 30;

/** Returns for how long, and up to what size, each node keeps task logs. Both are 0 if the cluster keeps no logs. */
export function resolveLogRetention(setting: LogRetention | null | undefined): { age: Millis; bytes: number } {
  if (setting?.off) return { age: 0, bytes: 0 };
  return {
    age: nanosToMillis(setting?.max_age ?? 0) || DEFAULT_LOG_AGE,
    bytes: (setting?.max_bytes ?? 0) || DEFAULT_LOG_BYTES,
  };
}

/** Throws INVALID_FIELD. */
export function validateLogRetention(setting: LogRetention | null): void {
  const { age, bytes } = resolveLogRetention(setting && { ...setting, off: false });
  if (age < MINUTE || age > limits.log_kept_days_max * DAY) {
    const expected = `1m to ${limits.log_kept_days_max}d, or off`;
    throw swarmError('INVALID_FIELD', { field: 'keep-logs', value: formatMillis(age), expected });
  }
  if (bytes < limits.log_kept_bytes_min || bytes > limits.log_kept_bytes_max) {
    const expected = `${formatSize(limits.log_kept_bytes_min)} to ${formatSize(limits.log_kept_bytes_max)}`;
    throw swarmError('INVALID_FIELD', { field: 'keep-logs-size', value: formatSize(bytes), expected });
  }
}

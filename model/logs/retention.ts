import { DAY, nanosToMillis, type Millis } from '../../lib/clock.js';
import type { LogRetention } from '../../proto/gen/swarm/v1/LogRetention.js';

export const DEFAULT_LOG_AGE: Millis = 14 * DAY;
export const DEFAULT_LOG_BYTES = 2 ** 30;

/** How long and how much each node keeps. Both are 0 if the cluster keeps no lines. */
export function retentionOf(setting: LogRetention | null | undefined): { age: Millis; bytes: number } {
  if (setting?.off) return { age: 0, bytes: 0 };
  return {
    age: nanosToMillis(setting?.max_age ?? 0) || DEFAULT_LOG_AGE,
    bytes: (setting?.max_bytes ?? 0) || DEFAULT_LOG_BYTES,
  };
}

/**
 * The backup method `freeze`. The node keeps a private copy of the volume, and freezes the writers only to copy their
 * latest changes. The backup is crash-consistent: it has what a power loss at that moment would have left.
 */
import { nanosToMillis, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { formatMillis } from '../../../lib/units.js';
import type { BackupPolicy } from '../../../proto/types.js';
import type { BackupMethod } from './method.js';

type FreezeSettings = Pick<BackupPolicy, 'max_freeze'>;

export const getMaxFreeze = ({ max_freeze }: FreezeSettings): Millis =>
  nanosToMillis(max_freeze) || limits.freeze_default_ms;

export function findMaxFreezeProblem({ max_freeze }: FreezeSettings): string | undefined {
  const { freeze_min_ms: min, freeze_max_ms: max } = limits;
  const duration = nanosToMillis(max_freeze);
  if (max_freeze === 0 || (duration >= min && duration <= max)) return undefined;
  return `"max_freeze" must be between ${formatMillis(min)} and ${formatMillis(max)}. For a longer pause, use the method "stop"`;
}

export const freezeMethod: BackupMethod = {
  summary: 'freezes the tasks for a moment, and suits data that survives a power loss',
  options: ['max_freeze'],
};

/**
 * The backup method `freeze`. The node keeps a private copy of the volume, and freezes the writers only to copy their
 * latest changes. The backup is crash-consistent: it has what a power loss at that moment would have left.
 */
import { nanosToMillis, type Millis, type Nanos } from '../../../lib/clock.js';
import { formatDockerBytes } from '../../../lib/human.js';
import { limits } from '../../../lib/limits.js';
import { formatDuration, formatMillis } from '../../../lib/units.js';
import type { FreezeForecast } from '../../../proto/gen/swarm/v1/FreezeForecast.js';
import type { BackupPolicy, Volume } from '../../../proto/types.js';
import { isBuiltIn } from '../built-in.js';
import type { BackupMethod } from './method.js';

type FreezeSettings = Pick<BackupPolicy, 'max_freeze'>;

export const getMaxFreeze = ({ max_freeze }: FreezeSettings): Millis =>
  nanosToMillis(max_freeze) || limits.freeze_default_ms;

/** Volumes that are frozen together get the highest limit that is set for any of them, as with `max_pause`. */
export const getSharedMaxFreeze = (policies: readonly FreezeSettings[]): Millis =>
  getMaxFreeze({ max_freeze: Math.max(0, ...policies.map(({ max_freeze }) => max_freeze)) });

export function findFreezeProblem({ method, max_freeze, before, after }: BackupPolicy): string | undefined {
  if (method === 'freeze' && before.length + after.length > 0)
    return 'the method "freeze" runs no "before" or "after". For data that needs them, use the method "stop" or "live"';
  const { freeze_min_ms: min, freeze_max_ms: max } = limits;
  const duration = nanosToMillis(max_freeze);
  if (max_freeze === 0 || (duration >= min && duration <= max)) return undefined;
  return `"max_freeze" must be between ${formatMillis(min)} and ${formatMillis(max)}. For a longer pause, give the volume the method "stop"`;
}

/** Whether the volume's default backups are base backups, since its database has outgrown the freeze. */
export const hasOutgrownFreeze = ({ policy, backup_status }: Volume): boolean =>
  isBuiltIn(policy.backup) && backup_status.has_base_backups;

export const isFrozenForBackups = (volume: Volume): boolean =>
  volume.policy.backup?.method === 'freeze' && !hasOutgrownFreeze(volume);

/** Returns 0 if none has been measured, or the volume has another method by now. */
export const getLastFreeze = (volume: Volume): Nanos =>
  isFrozenForBackups(volume) ? volume.backup_status.last_freeze : 0;

export function describeFreezeForecast({ copy_bytes, expected_pause, max_pause }: FreezeForecast): string {
  const space = copy_bytes > 0 ? formatDockerBytes(copy_bytes) : "the data's size again";
  const expected = expected_pause > 0 ? `about ${formatDuration(expected_pause)}, and ` : '';
  return `a private copy takes ${space} on disk, and the writers are frozen for ${expected}at most ${formatDuration(max_pause)}`;
}

export const freezeMethod: BackupMethod = {
  summary: 'freezes the tasks for a moment, and suits data that survives a power loss',
  options: ['max_freeze'],
  freezesTasks: true,
};

import type { VolumeSummary } from '../../protocol/volumes.js';

type VolumeFields = Pick<VolumeSummary, 'home' | 'hasDriver' | 'isMissing' | 'lastBackupAt'>;

/**
 * Returns the action that the web UI offers for a volume. A move needs the data on a node that is up (`home`).
 * Otherwise, only a restore from a backup is possible.
 */
export function chooseVolumeAction({
  home,
  hasDriver,
  isMissing,
  lastBackupAt,
}: VolumeFields): 'move-volume' | 'restore-volume' | undefined {
  if (!home || hasDriver) return undefined;
  if (home.standing === 'up' && !isMissing) return 'move-volume';
  return lastBackupAt === '' ? undefined : 'restore-volume';
}

import type { VolumeSummary } from '../../protocol/volumes.js';

type VolumeFields = Pick<VolumeSummary, 'home' | 'hasDriver' | 'isMissing' | 'lastBackupAt'>;

/**
 * Returns the action that the web UI offers for a volume. `home` is the node that has the volume's data, and `standing`
 * is that node's state. A move needs the node to be up and the data to be there. Otherwise, only a restore from a
 * backup is possible. A volume with a driver or driver options (`hasDriver`) gets no action, since every node may reach
 * its data.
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

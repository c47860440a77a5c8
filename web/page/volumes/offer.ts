import type { VolumeSummary } from '../../protocol/volumes.js';

type Facts = Pick<VolumeSummary, 'home' | 'hasDriver' | 'isMissing' | 'lastBackupAt'>;

/** Returns what can be done with a volume's data. A move needs its source. */
export function offerFor({
  home,
  hasDriver,
  isMissing,
  lastBackupAt,
}: Facts): 'move-volume' | 'restore-volume' | undefined {
  if (!home || hasDriver) return undefined;
  if (home.standing === 'up' && !isMissing) return 'move-volume';
  return lastBackupAt === '' ? undefined : 'restore-volume';
}

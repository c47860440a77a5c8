/** Finds the target of the backup that a user means, for a volume that has secondary backups. */
import { parseTime } from '../../../lib/clock.js';
import { SwarmError } from '../../../lib/errors.js';
import { BUILT_IN_TARGET } from '../../../model/volume/built-in.js';
import type { StoredBackup } from '../../../model/volume/calls/backup.js';
import type { BackupChoice, Volume } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { findBackupOrigin, findNewestTargetName, resolveRepository } from './choice.js';
import type { RepositoryCaller } from './repository.js';

/** Returns "" for the target of the volume's `x-backup`, which a test is about unless it names a snapshot. */
export async function chooseTargetName(
  view: StoreView,
  { callNode, nodeId, signal }: RepositoryCaller,
  volume: Volume,
  { choice, isTest }: { choice: BackupChoice; isTest: boolean },
): Promise<string> {
  const origin = findBackupOrigin(view, volume, choice);
  const { target, cluster_id, snapshot, at } = choice;
  if (!origin?.secondary || target + cluster_id !== '' || (isTest && snapshot === '')) return target;
  if (snapshot + at === '') return findNewestTargetName(view, origin);
  // One target may be away, and the restore says which backup it takes.
  const list = async (name: string): Promise<StoredBackup[]> => {
    try {
      const repository = resolveRepository(view, volume, { ...choice, target: name });
      return (await callNode(nodeId, 'backup-list', { repository, withSuspect: at === '' }, { signal })).backups;
    } catch (error) {
      if (signal.aborted || !(error instanceof SwarmError)) throw error;
      return [];
    }
  };
  const defaults = await list(BUILT_IN_TARGET);
  if (at === '')
    return defaults.some((each) => each.snapshot.startsWith(snapshot.toLowerCase())) ? BUILT_IN_TARGET : '';
  const findLastTime = (backups: readonly StoredBackup[]): number =>
    Math.max(...backups.map(({ time }) => parseTime(time)).filter((time) => time <= parseTime(at)));
  return findLastTime(defaults) > findLastTime(await list('')) ? BUILT_IN_TARGET : '';
}

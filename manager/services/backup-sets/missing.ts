/**
 * The rules for partial backup sets: those that lack a volume, since it could not be backed up. A restore of such a set
 * fills that volume from its last earlier backup. Pure.
 */
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { truncateToBytes } from '../../../lib/truncate.js';
import { describeMissingVolumes, isPartialSet } from '../../../model/stack/partial-set.js';
import { isTrueCopyLost } from '../../../model/volume/fallbacks.js';
import { getDataStoreName } from '../../../model/volume/membership.js';
import { truncateToSecond } from '../../../model/volume/spans.js';
import { makeBackupChoice } from '../../../proto/blank.js';
import type { MissingVolume } from '../../../proto/gen/swarm/v1/MissingVolume.js';
import type { BackupChoice, BackupSet, SetVolume, Volume } from '../../../proto/types.js';
import { findBlockingSplit } from '../../data/backups/backup-plan.js';
import { findAnyTarget } from '../../data/backups/built-in/target.js';
import { getOwnRepository, isNewRepository } from '../../data/backups/repository.js';
import { findRecordLabel } from '../../../model/volume/host-folder.js';
import type { StoreView } from '../../store/types.js';

/** Whether a set need not wait for the volume, since only its host's return or a user can make it sound. */
export const isVolumeInDoubt = (view: StoreView, volume: Volume): boolean =>
  isTrueCopyLost(volume, view) || findBlockingSplit(view, volume) !== undefined;

export const toMissingVolume = (volume: Volume | SetVolume, reason: string): MissingVolume => ({
  id: volume.id,
  label: findRecordLabel(volume) ?? '',
  reason: truncateToBytes(reason, limits.set_missing_reason_bytes_max),
  backup_time: '',
  is_skipped: false,
});

/**
 * Returns the entry from which a restore fills the volume, if its policy has `same_dump`. All members of a clustered
 * database, such as etcd, then use one dump, since members that start from different dumps disagree without noticing.
 * `dumped` are the volumes of the set whose backup is a dump.
 */
export function findSharedDump(
  view: StoreView,
  volume: SetVolume,
  dumped: readonly SetVolume[],
): SetVolume | undefined {
  const findDataStore = ({ policy: { backup } }: SetVolume): string | undefined => {
    const service = backup?.same_dump ? view.services.byName(backup.service) : undefined;
    return service && getDataStoreName(service.spec);
  };
  const store = findDataStore(volume);
  return store === undefined ? undefined : dumped.find((other) => findDataStore(other) === store);
}

export interface EarlierBackup extends Pick<SetVolume, 'backup' | 'bytes'> {
  time: string;
}

/**
 * Returns the volume's last backup before the set, or undefined if it has none. The choice names a time and no
 * snapshot, since the volume's own `keep` may remove that snapshot while the set exists.
 */
export function findEarlierBackup(view: StoreView, volume: Volume, setTime: string): EarlierBackup | undefined {
  const { restored, last_good_at, last_bytes: bytes, archive } = volume.backup_status;
  if (restored) return { backup: restored, bytes, time: findRestoredTime(volume, restored) || setTime };
  const target = findAnyTarget(view, volume.policy.backup?.target ?? '');
  const repository = target && getOwnRepository(view, target, volume.id);
  if (!repository || last_good_at === '' || isNewRepository(volume.backup_status, repository)) return undefined;
  const location = { target: repository.target.name, cluster_id: repository.clusterId, volume_id: volume.id };
  const backup = makeBackupChoice({ ...location, at: setTime, allow_partial: true });
  return { backup, bytes, time: archive?.stored_until || last_good_at };
}

/** Falls back on the time of the restore, which the data cannot be later than. */
function findRestoredTime({ backup_status: status, history }: Volume, { at, snapshot }: BackupChoice): string {
  if (at !== '') return at;
  if (status.last_snapshot.startsWith(snapshot)) return status.last_good_at;
  return history.findLast(({ kind }) => kind === 'restore')?.requested_at ?? '';
}

/** `set` is from the manifest, and `sets` are all that the target has, oldest first. */
export function createPartialSetError(set: BackupSet, sets: readonly BackupSet[]): Error {
  const complete = sets.findLast(
    (other) => other.cluster_id === set.cluster_id && other.time <= set.time && !other.suspect && !isPartialSet(other),
  );
  const alternative = complete
    ? `For the last complete set, from ${truncateToSecond(complete.time)}, use --set ${complete.id}`
    : 'There is no complete set before it';
  return swarmError('SET_PARTIAL', { lacks: describeMissingVolumes(set).join('. Also, '), alternative });
}

/**
 * Says how old the data in a backup is, which may be older than the backup. `swarm status`, `max_age`, all advice, the
 * alerts and the web UI ask here, so that they agree. Pure.
 */
import { formatRfc3339, parseTime, type Millis } from '../../lib/clock.js';
import { BACKUP_CAVEATS, describeWriteSpan, type BackupCaveat } from '../../lib/data-at-risk-text.js';
import { formatSpan } from '../../lib/format.js';
import type { Volume } from '../../proto/types.js';
import { formatRecordName } from './host-folder.js';
import { findJointBackup, type VolumeRecordLookup } from './joint-backup.js';
import { getRestorableSpan } from './restorable.js';
import { selectNewestBackups, type NodeLookup } from './secondary-backups.js';
import { truncateToSecond } from './spans.js';

export interface BackupAge {
  /** When the backup was made, or when its WAL ends. -Infinity if that is unknown. */
  takenAt: Millis;
  /** The backup has every write that was confirmed before this time. -Infinity if nothing can be promised. */
  savedUntil: Millis;
  /** Why `savedUntil` is not `takenAt`. */
  caveat?: BackupCaveat;
}

/** Returns the age of any backup of these volumes that was made at `takenAt`, such as a backup set. */
export function computeBackupAge(volumes: readonly Volume[], takenAt: Millis): BackupAge {
  const gap = volumes
    .flatMap(({ backup_status }) => backup_status.write_gap ?? [])
    .find(({ ended_at }) => ended_at === '' || takenAt < parseTime(ended_at));
  const isUnsaved = volumes.some(({ backup_status }) => takenAt <= parseTime(backup_status.unsaved_at));
  const caveat = gap?.cause ?? (isUnsaved ? 'memory' : undefined);
  return caveat ? { takenAt, savedUntil: -Infinity, caveat } : { takenAt, savedUntil: takenAt };
}

/**
 * Returns the age of the backup that a recovery of the volume would restore, or undefined if it has none. With `view`,
 * that of an automatic restore, which may go back further to match the other volumes of the task.
 */
export function findLatestBackupAge(
  record: Volume,
  view?: VolumeRecordLookup & { nodes: NodeLookup },
): BackupAge | undefined {
  const volume = selectNewestBackups(record, view?.nodes);
  const time = findLatestBackupTime(volume);
  if (time === undefined) return undefined;
  const joint = view && findJointBackup(volume, view);
  const latest = time === '' ? -Infinity : parseTime(time);
  const takenAt = joint && joint.snapshot !== volume.backup_status.last_snapshot ? joint.requestedAt : latest;
  return volume.backup_status.has_other_data
    ? { takenAt, savedUntil: -Infinity, caveat: 'replaced' }
    : computeBackupAge([volume], takenAt);
}

/** Returns "" if the time is unknown. Until a backup follows a restore, another restore would use the same backup. */
function findLatestBackupTime({ backup_status: status }: Volume): string | undefined {
  const { restored, last_good_at, last_snapshot } = status;
  if (restored) return restored.at || (last_snapshot.startsWith(restored.snapshot) ? last_good_at : '');
  return last_good_at === '' ? undefined : (getRestorableSpan(status)?.until ?? last_good_at);
}

/** Returns what a return to the backup gives up, as in "12 minutes of writes". */
export const describeLostWrites = ({ savedUntil, caveat }: BackupAge, now: Millis): string =>
  describeWriteSpan(now - savedUntil) + (caveat ? `, since ${BACKUP_CAVEATS[caveat]}` : '');

/** Returns a warning if a backup of the volume that was made at `time` may lack writes from before then. */
export function listBackupAgeWarnings(volume: Volume, time: string): string[] {
  const { caveat } = computeBackupAge([volume], parseTime(time));
  return caveat
    ? [`the data of ${formatRecordName(volume)} may be older than its backup, since ${BACKUP_CAVEATS[caveat]}`]
    : [];
}

/** Returns sentences, without the last period, on the backup that the last automatic restore has used. */
export function describeAutomaticRestore(volume: Volume): string | undefined {
  const { automatic_restore: restore } = volume.backup_status;
  if (!restore) return undefined;
  const { takenAt, caveat } = computeBackupAge([selectNewestBackups(volume)], parseTime(restore.backup_at));
  const age = formatSpan(Math.max(0, parseTime(restore.lost_at) - takenAt));
  return [
    `The restored backup is from ${truncateToSecond(formatRfc3339(takenAt))}, and was ${age} old at the loss`,
    ...(caveat ? [`Its data may be older, since ${BACKUP_CAVEATS[caveat]}`] : []),
    ...(restore.has_skipped ? ['Later backups were skipped, since they are suspect or incomplete'] : []),
  ].join('. ');
}

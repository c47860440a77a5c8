/** Whether a backup is too small to count, and the words for one that is. Pure. */
import { bytesSize } from '../../lib/human.js';
import { limits } from '../../lib/limits.js';
import { shellQuote } from '../../lib/shell-quote.js';
import type { BackupPolicy, BackupStatus } from '../../proto/types.js';
import type { StoredBackup } from './calls/backup.js';

type Size = Pick<StoredBackup, 'kind' | 'bytes'>;

/** Returns the first digits of a snapshot's id, which restic shows and accepts. */
export const shortSnapshot = (id: string): string => id.slice(0, 8);

export const isEmpty = ({ kind, bytes }: Size): boolean =>
  bytes <= (kind === 'dump' ? limits.backup_empty_dump_bytes : 0);

/**
 * `good`: the backups that count in its repository, oldest first. Only one of the same kind is a measure, since a dump
 * is much smaller than the files. `emptyAccepted`: as in BackupStatus.
 */
export function isSuspect(backup: Size, good: readonly Size[], emptyAccepted: boolean): boolean {
  const last = good.findLast(({ kind }) => kind === backup.kind);
  if (isEmpty(backup)) return !(emptyAccepted && last && isEmpty(last));
  return last !== undefined && backup.bytes < last.bytes * limits.backup_suspect_share;
}

/**
 * A set has all volumes of its stack. Many stay empty for good, and spool folders become empty again. One with a
 * schedule of its own is compared at any size, since this backup becomes the measure of its next one.
 */
export function isSuspectInSet(
  backup: Size,
  good: readonly Size[],
  { schedule }: Pick<BackupPolicy, 'schedule'>,
): boolean {
  const last = good.findLast(({ kind }) => kind === backup.kind);
  const hasMeasure = last !== undefined && (schedule !== '' || last.bytes >= limits.set_suspect_bytes_min);
  return (backup.kind === 'dump' || hasMeasure) && isSuspect(backup, good, true);
}

/** Returns why the last backup is suspect. */
export function suspectSizes({ suspect, last_good_at, last_bytes }: BackupStatus): string {
  const bytes = suspect?.bytes ?? 0;
  const size = `it has only ${bytesSize(bytes)}`;
  return last_good_at !== '' && last_bytes > bytes
    ? `${size}, and the last good one has ${bytesSize(last_bytes)}`
    : size;
}

/** Returns sentences with the commands that end the doubt. `ref`: how commands name the volume. */
export function suspectAdvice({ suspect, last_snapshot, last_bytes }: BackupStatus, ref: string): string {
  const volume = shellQuote(ref);
  const hasFuller = last_snapshot !== '' && last_bytes > (suspect?.bytes ?? 0);
  const restore = `"swarm volume restore --snapshot ${shortSnapshot(last_snapshot)} ${volume}"`;
  return [
    `If that is right, accept it with "swarm volume backup --accept ${volume}"`,
    `Otherwise repair the data or its dump, and use "swarm volume backup ${volume}"`,
    ...(hasFuller ? [`The last good backup is kept: ${restore} brings it back`] : []),
  ].join('. ');
}

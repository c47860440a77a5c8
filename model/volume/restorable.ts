/**
 * The time span to which a PostgreSQL volume can be restored from its archive of the WAL, according to the volume's
 * record.
 */
import { parseTime, type Millis } from '../../lib/clock.js';
import type { BackupStatus, Volume } from '../../proto/types.js';
import { pickLaterTime, type RestorableSpan } from './spans.js';

/**
 * Returns the restorable span since the last gap in the WAL or the last restore. It lasts from the end of the oldest
 * base backup to the last archived commit. Earlier spans can only be found by listing the backups themselves. Returns
 * undefined if the volume's backup policy archives no WAL, or if there is no base backup yet.
 */
export function getRestorableSpan({ archive }: BackupStatus): RestorableSpan | undefined {
  if (!archive?.has_base || archive.restorable_from === '') return undefined;
  const { restorable_from: from, stored_until: stored } = archive;
  return { from, until: pickLaterTime(from, stored) };
}

/** Whether the archive can restore the volume's present data, and still gets its WAL. */
export const hasCurrentArchive = ({ backup_status: status, generation }: Volume): boolean =>
  getRestorableSpan(status) !== undefined && status.archive?.failure === '' && status.archive.generation === generation;

/** Returns how far the WAL archive lags behind the database. Returns undefined if there is no restorable archive. */
export function computeArchiveLag(status: BackupStatus, now: Millis): Millis | undefined {
  const span = getRestorableSpan(status);
  return span && Math.max(0, now - parseTime(span.until));
}

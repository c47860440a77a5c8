/**
 * Checks whether a restore of a PostgreSQL database has replayed everything that it should from the archived WAL.
 * PostgreSQL itself treats any break in its WAL as the end, and then starts as if nothing were missing. Pure.
 */
import { parseTime } from '../../../lib/clock.js';
import type { WalReplayResult, StoredBackup } from '../../../model/volume/calls/backup.js';
import { pickEarlierTime, pickLaterTime, truncateToSecond } from '../../../model/volume/spans.js';
import { pickFurtherPosition, parseWalOffset } from '../../../model/volume/wal.js';
import type { FoundWal } from './search.js';

export interface ReplayCompleteness {
  /** An RFC 3339 time. The data has everything that was committed up to then. */
  moment: string;
  /** Why later commits are missing, or "" if none are. */
  shortfall: string;
}

/**
 * `backup` is the base backup on which the WAL was replayed. `foundWal` describes the archived WAL for it, which ends
 * at the time `until` and at the WAL position `position`. `foundWal.replay.at` is the time to which the user wants to
 * restore, or "" for the latest state. `replayed` is the node's report of the replay.
 */
export function checkReplayCompleteness(
  backup: StoredBackup,
  foundWal: FoundWal,
  replayed: WalReplayResult,
): ReplayCompleteness {
  const { at: requestedTime } = foundWal.replay;
  const shortfall = explainShortfall(foundWal, replayed);
  // A base backup has everything that was committed before it began. Commits after `leftAt` (when the database began
  // another WAL history) do not count, since a former primary may still archive commits after a failover.
  const replayedUntil = pickLaterTime(
    backup.time,
    replayed.lastCommit && pickEarlierTime(replayed.lastCommit, foundWal.leftAt),
  );
  if (shortfall !== '') return { moment: replayedUntil, shortfall };
  const knownUntil = pickLaterTime(replayedUntil, foundWal.until);
  if (
    requestedTime === '' ||
    replayed.end.isPastMoment ||
    parseTime(requestedTime) <= parseTime(pickLaterTime(knownUntil, backup.base?.ended ?? ''))
  )
    return { moment: requestedTime || knownUntil, shortfall };
  return { moment: knownUntil, shortfall: `the archive ends before ${truncateToSecond(requestedTime)}` };
}

/**
 * Returns why the replay has missed commits, or "". `end` says where the replay has stopped. `end.isPastMoment` means
 * that the replay has passed the requested time, so later WAL does not matter. A complete replay gets past the
 * archive's last record, and reaches the recorded `position`.
 */
function explainShortfall({ position, holeAfter }: FoundWal, { missing, end }: WalReplayResult): string {
  if (missing !== '') return `the archive lacks the WAL segment ${missing}`;
  if (holeAfter !== '' && !end.isPastMoment) return `the archive lacks the WAL after the segment ${holeAfter}`;
  const { reached, lastRecord } = end;
  const recordedPosition = end.isPastMoment ? '' : position;
  if (
    parseWalOffset(reached) > parseWalOffset(lastRecord) &&
    parseWalOffset(reached) >= parseWalOffset(recordedPosition)
  )
    return '';
  return `the replay has ended at the WAL position ${reached}, but the archive has recorded ${pickFurtherPosition(lastRecord, recordedPosition)}`;
}

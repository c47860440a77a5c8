/**
 * Checks whether a replay of the write-ahead log (WAL) has restored everything that it should. PostgreSQL treats any
 * break in its WAL as the end, and then starts as if nothing were missing. Pure.
 */
import { parseTime } from '../../../lib/clock.js';
import type { Replayed, StoredBackup } from '../../../model/volume/calls/backup.js';
import { earlier, later, toSecond } from '../../../model/volume/spans.js';
import { furtherOf, offsetOf } from '../../../model/volume/wal.js';
import type { FoundLog } from './search.js';

export interface Completeness {
  /** An RFC 3339 time. The data has everything that was committed up to then. */
  moment: string;
  /** Why later commits are missing, or "" if none are. */
  shortfall: string;
}

export function completenessOf(backup: StoredBackup, log: FoundLog, replayed: Replayed): Completeness {
  const { at } = log.replay;
  const shortfall = shortfallOf(log, replayed);
  // A base backup has everything that was committed before it began. Commits after `leftAt` do not count, since a
  // former primary may still archive commits after a failover.
  const replayedUntil = later(backup.time, replayed.lastCommit && earlier(replayed.lastCommit, log.leftAt));
  if (shortfall !== '') return { moment: replayedUntil, shortfall };
  const known = later(replayedUntil, log.until);
  if (at === '' || replayed.end?.isPastMoment || parseTime(at) <= parseTime(later(known, backup.base?.ended ?? '')))
    return { moment: at || known, shortfall };
  return { moment: known, shortfall: `the archive ends before ${toSecond(at)}` };
}

function shortfallOf({ position, holeAfter }: FoundLog, { missing, end }: Replayed): string {
  if (missing !== '') return `the archive lacks the WAL segment ${missing}`;
  if (holeAfter !== '' && !end?.isPastMoment) return `the archive lacks the WAL after the segment ${holeAfter}`;
  if (!end) return '';
  const { reached, lastRecord } = end;
  const recorded = end.isPastMoment ? '' : position;
  if (offsetOf(reached) > offsetOf(lastRecord) && offsetOf(reached) >= offsetOf(recorded)) return '';
  return `the replay has ended at the WAL position ${reached}, but the archive has recorded ${furtherOf(lastRecord, recorded)}`;
}

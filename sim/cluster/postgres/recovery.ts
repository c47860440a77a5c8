/** Replays archived WAL onto a base backup. Like PostgreSQL, it takes any break for the end of the WAL. */
import { parseTime, formatRfc3339 } from '../../../lib/clock.js';
import type { WalReplayResult } from '../../../model/volume/calls/backup.js';
import type { DataFolder } from './files.js';
import {
  positionText,
  recordsAfter,
  SEGMENT_BYTES,
  segmentName,
  segmentOf,
  type Segments,
  type WalRecord,
} from './wal.js';

/** `at`: as in `WalReplay`. */
export function recover(
  base: DataFolder,
  segments: Segments,
  at: string,
): { head: WalRecord; replayed: WalReplayResult } {
  const records: WalRecord[] = [];
  let segment = segmentOf(base.head.end);
  for (let file = segments.get(segment); file; file = segments.get(++segment)) {
    const later = recordsAfter(file, Math.max(base.head.end, segment * SEGMENT_BYTES));
    records.push(...later.filter(({ end }) => segmentOf(end) === segment));
  }
  const past = records.findIndex(({ isCommit, time }) => isCommit && at !== '' && time > parseTime(at));
  const wanted = past < 0 ? records : records.slice(0, past);
  const head = wanted.reduce((reached, record) => (record.previous === reached ? record : reached), base.head);
  const lastCommit = wanted.findLast(({ isCommit, end }) => isCommit && end <= head.end);
  const lastStart = wanted.at(-1)?.previous?.end;
  const replayed = {
    lastCommit: lastCommit ? formatRfc3339(lastCommit.time) : '',
    missing: past < 0 && Math.max(...segments.keys()) > segment ? segmentName(base.timeline, segment) : '',
    end: {
      reached: positionText(head.end),
      lastRecord: lastStart === undefined ? '' : positionText(lastStart),
      isPastMoment: past >= 0,
    },
  };
  return { head, replayed };
}

/** Chooses the backups that go when a holder has no room for all that retention would keep. Pure. */
import { DAY, HOUR, MINUTE, type Millis } from '../../../../lib/clock.js';
import { limits } from '../../../../lib/limits.js';

/** A set, or the backup of a single volume. */
export interface RestorePoint {
  time: Millis;
  /** `last` never goes, and `pinned` only after all others. */
  standing: 'last' | 'pinned' | 'ordinary';
}

/** Each step costs a prune, and each that frees too little costs a backup. */
const STEP_SHARE = 1 / 3;
/** The age up to which backups are spread. */
const HORIZON: Millis = 7 * DAY;

/**
 * Returns the points that go in one step, so that the rest are spread evenly over the orders of magnitude of their
 * ages. Pinned ones, and the one that has the data of an hour ago, go only with `mayTakeAll`, and one at a time.
 */
export function chooseThinned<Point extends RestorePoint>(
  points: readonly Point[],
  { now, mayTakeAll }: { now: Millis; mayTakeAll: boolean },
): Point[] {
  const kept = points.toSorted((a, b) => a.time - b.time);
  const hourAgo = kept.findLast(({ time }) => time <= now - HOUR) ?? kept[0];
  const older = kept.filter(({ standing }) => standing !== 'last');
  const ordinary = new Set(older.filter((point) => point.standing === 'ordinary' && point !== hourAgo));
  if (ordinary.size === 0)
    return mayTakeAll ? older.sort((a, b) => Number(a === hourAgo) - Number(b === hourAgo)).slice(0, 1) : [];

  // The next one will have the data of an hour ago, and must live until then.
  const successor = kept.find(({ time }) => time > now - HOUR);
  if (successor && ordinary.size > 1) ordinary.delete(successor);

  const toScale = (time: Millis): number => Math.log(Math.max(0, now - time) + limits.default_backup_minutes * MINUTE);
  const measureGapWithout = (point: Point): number => {
    const index = kept.indexOf(point);
    return toScale(kept[index - 1]?.time ?? now - HORIZON) - toScale(kept[index + 1]?.time ?? now);
  };
  return Array.from({ length: Math.max(1, Math.floor(STEP_SHARE * ordinary.size)) }, () => {
    const next = ordinary
      .values()
      .reduce((best, point) => (measureGapWithout(point) < measureGapWithout(best) ? point : best));
    ordinary.delete(next);
    kept.splice(kept.indexOf(next), 1);
    return next;
  });
}

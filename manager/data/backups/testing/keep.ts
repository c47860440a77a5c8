import { DAY, HOUR, parseTime } from '../../../../lib/clock.js';
import type { StoredBackup } from '../../../../model/volume/calls/backup.js';
import type { NodeCallRequest } from '../../../../model/volume/calls/calls.js';

/**
 * For tests: returns the backups that a node removes when it confirms one, given those of the same status, oldest
 * first. It follows `restic forget`, except that all months have 30 days.
 */
export function listExpiredBackups<Backup extends StoredBackup>(
  backups: readonly Backup[],
  { keep, keptSets, spared = [] }: NodeCallRequest<'backup-confirm'>,
): Backup[] {
  if (Object.values(keep).every((count) => count === 0)) return [];
  const takeLast = (all: readonly Backup[], count: number): Backup[] => all.slice(Math.max(0, all.length - count));
  const periods = { hourly: HOUR, daily: DAY, weekly: 7 * DAY, monthly: 30 * DAY, yearly: 365 * DAY };
  const kept = new Set(takeLast(backups, keep.last));
  for (const [name, length] of Object.entries(periods) as [keyof typeof periods, number][]) {
    const lastOfEach = new Map(backups.map((backup) => [Math.floor(parseTime(backup.time) / length), backup]));
    for (const backup of takeLast([...lastOfEach.values()], keep[name])) kept.add(backup);
  }
  const isInKeptSet = ({ kind, set }: StoredBackup): boolean =>
    kind !== 'set' && set !== undefined && (keptSets?.stack !== set.stack || keptSets.ids.includes(set.id));
  return backups.filter((backup) => !kept.has(backup) && !spared.includes(backup.snapshot) && !isInKeptSet(backup));
}

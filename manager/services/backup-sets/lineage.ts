/**
 * Tracks how the backup sets of several clusters descend from each other. When one cluster restores a backup set of
 * another, that other cluster becomes one of the `ancestors` of its future backup sets. `fork_times` has, for each
 * ancestor, the time of the backup set that was restored. Pure.
 */
import { parseTime } from '../../../lib/clock.js';
import { truncateToSecond } from '../../../model/volume/spans.js';
import type { BackupSet } from '../../../proto/types.js';

type Lineage = Pick<BackupSet, 'ancestors' | 'fork_times'>;

/**
 * Returns the lineage for the future backup sets of a stack that was restored from `backupSet`. A stack that was
 * restored under another name has no ancestors.
 */
export function computeLineage(backupSet: BackupSet, stack: string, ownClusterId: string): Lineage {
  if (stack !== backupSet.stack) return { ancestors: [], fork_times: {} };
  const forks = Object.entries({ ...backupSet.fork_times, [backupSet.cluster_id]: backupSet.time });
  return {
    ancestors: [...new Set([...backupSet.ancestors, backupSet.cluster_id])].filter((id) => id !== ownClusterId),
    fork_times: Object.fromEntries(forks.filter(([id]) => id !== ownClusterId)),
  };
}

/**
 * Whether `backupSet` is known to descend from `other`, or from a later backup set of the cluster that made `other`.
 * Both times come from that cluster's clock.
 */
export const descendsFrom = (backupSet: BackupSet, other: BackupSet): boolean =>
  parseTime(other.time) <= parseTime(backupSet.fork_times[other.cluster_id] ?? '');

/** Returns each cluster's latest backup set. `backupSets` must be sorted oldest first. */
export const listLatestPerCluster = (backupSets: readonly BackupSet[]): BackupSet[] => [
  ...new Map(backupSets.map((backupSet) => [backupSet.cluster_id, backupSet])).values(),
];

/**
 * Returns the latest backup set of each ancestor cluster that may have kept running after the restore, as production
 * does after a test restore elsewhere.
 */
export const findForks = (backupSet: BackupSet, backupSets: readonly BackupSet[]): BackupSet[] =>
  listLatestPerCluster(backupSets).filter(
    (last) => backupSet.ancestors.includes(last.cluster_id) && !descendsFrom(backupSet, last),
  );

export function describeBackupSetOrigin({ fork_times }: BackupSet, ancestor: string): string {
  const time = fork_times[ancestor];
  return `restored from ${ancestor}${time === undefined ? '' : ` as of ${truncateToSecond(time)}`}`;
}

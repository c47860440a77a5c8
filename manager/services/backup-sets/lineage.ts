/**
 * Tracks how the backup sets (backups of a whole stack) of several clusters descend from each other. When one cluster
 * restores a backup set of another, that other cluster becomes one of the `ancestors` of its future backup sets.
 * `fork_times` has, for each ancestor, the time of the backup set that was restored. Pure.
 */
import { parseTime } from '../../../lib/clock.js';
import { truncateToSecond } from '../../../model/volume/spans.js';
import type { BackupSet } from '../../../proto/types.js';

type Lineage = Pick<BackupSet, 'ancestors' | 'fork_times'>;

/**
 * Returns the lineage for the future backup sets of a stack that was restored from `backupSet`. A stack that was
 * restored under another name has no ancestors.
 */
export function computeLineage(set: BackupSet, stack: string, ownClusterId: string): Lineage {
  if (stack !== set.stack) return { ancestors: [], fork_times: {} };
  const forks = Object.entries({ ...set.fork_times, [set.cluster_id]: set.time });
  return {
    ancestors: [...new Set([...set.ancestors, set.cluster_id])].filter((id) => id !== ownClusterId),
    fork_times: Object.fromEntries(forks.filter(([id]) => id !== ownClusterId)),
  };
}

/**
 * Whether `backupSet` is known to descend from `other`, or from a later backup set of the cluster that made `other`.
 * Both times come from that cluster's clock.
 */
export const descendsFrom = (set: BackupSet, other: BackupSet): boolean =>
  parseTime(other.time) <= parseTime(set.fork_times[other.cluster_id] ?? '');

/** Returns each cluster's latest backup set. `backupSets` must be sorted oldest first. */
export const listLatestPerCluster = (sets: readonly BackupSet[]): BackupSet[] => [
  ...new Map(sets.map((set) => [set.cluster_id, set])).values(),
];

/**
 * Returns the latest backup set of each ancestor cluster that may have kept running after the restore, as production
 * does after a test restore elsewhere.
 */
export const findForks = (set: BackupSet, sets: readonly BackupSet[]): BackupSet[] =>
  listLatestPerCluster(sets).filter((last) => set.ancestors.includes(last.cluster_id) && !descendsFrom(set, last));

export function describeSetOrigin({ fork_times }: BackupSet, ancestor: string): string {
  const time = fork_times[ancestor];
  return `restored from ${ancestor}${time === undefined ? '' : ` as of ${truncateToSecond(time)}`}`;
}

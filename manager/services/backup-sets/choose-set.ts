/**
 * Chooses the backup set that a restore request refers to. A backup storage (`target`) can have backup sets of one
 * stack from several clusters, for example after a move to a new cluster, or after a drill (a test restore in another
 * cluster).
 *
 * A backup set's `ancestors` are the clusters from which its data was restored. If an ancestor kept making backup sets
 * afterwards, the history has forked. A backup set is `suspect` if its data had shrunk or was replaced, or
 * if a restore had not finished. Pure.
 */
import { parseTime } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { formatDockerBytes } from '../../../lib/human.js';
import { formatMissingVolumes, listMissingNames } from '../../../model/stack/partial-set.js';
import { isBuiltIn } from '../../../model/volume/built-in.js';
import { truncateToSecond } from '../../../model/volume/spans.js';
import type { RestoreStackRequest } from '../../../proto/gen/swarm/v1/RestoreStackRequest.js';
import type { BackupSet } from '../../../proto/types.js';
import { descendsFrom, findForks, listLatestPerCluster, describeBackupSetOrigin } from './lineage.js';

type BackupSetQuery = Pick<RestoreStackRequest, 'stack' | 'target' | 'cluster_id' | 'set' | 'at'>;

/**
 * `backupSets` are those of the stack, oldest first. `query.set` and `query.cluster_id` are prefixes of ids, `query.at`
 * is the latest acceptable time, and "" means any. Throws BACKUP_NONE, SET_AMBIGUOUS, AMBIGUOUS.
 */
export function chooseBackupSet(
  backupSets: readonly BackupSet[],
  query: BackupSetQuery,
  ownClusterId: string,
): { set: BackupSet; warnings: string[] } {
  const { stack, at } = query;
  const matching = backupSets
    .filter(
      ({ id, cluster_id }) =>
        id.startsWith(query.set.toLowerCase()) && cluster_id.startsWith(query.cluster_id.toLowerCase()),
    )
    // Compare whole seconds: `swarm stack backups` shows times that way, and a time that was copied from there must
    // match its backup set.
    .filter(({ time }) => at === '' || parseTime(truncateToSecond(time)) <= parseTime(at));
  if (query.set !== '' && matching.length > 1)
    throw swarmError('AMBIGUOUS', { kind: 'backup set', ref: query.set, count: matching.length });
  const good = matching.filter(({ suspect }) => !suspect);
  const usable = query.set === '' ? good.filter((each) => !isLesserDefaultSet(each, good)) : matching;
  const isExplicit = query.set + query.cluster_id !== '';
  const [set, ...others] = isExplicit
    ? listLatestPerCluster(usable)
    : listCandidateSets(usable, backupSets, ownClusterId);
  if (!set) throw createNoSetError(query, backupSets.length > 0);
  if (others.length > 0) {
    const choices = [set, ...others].map((candidate) => describeChoice(candidate, ownClusterId)).join(' or ');
    throw swarmError('SET_AMBIGUOUS', { stack, choices });
  }
  const last = matching.findLast(({ cluster_id }) => cluster_id === set.cluster_id) ?? set;
  const suspectNote = `the backup set ${last.id} from ${truncateToSecond(last.time)} is suspect, since data had shrunk or was replaced, or a restore had not finished`;
  const suspectWarnings = last.suspect
    ? [last === set ? suspectNote : `${suspectNote}. To take it instead, use --set ${last.id}`]
    : [];
  const warnings = [...suspectWarnings, ...listOriginWarnings(set, backupSets, ownClusterId)];
  if (set.is_unreachable)
    warnings.push(
      `the backup set ${set.id} is unreachable, so its restore may fail: a part of it was on a node that is down or removed. "swarm stack backups ${stack}" shows which sets are good`,
    );
  const later = good.findLast(({ cluster_id, is_unreachable }) => cluster_id === set.cluster_id && !is_unreachable);
  if (later && !usable.includes(later))
    warnings.push(
      `the later default set ${later.id} from ${truncateToSecond(later.time)} lacks ${formatMissingVolumes(later)}. To take it instead, use --set ${later.id} --allow-partial`,
    );
  return { set, warnings };
}

/** Whether a default set cannot be read, or lacks data that the last earlier set in a user's target has. */
function isLesserDefaultSet(set: BackupSet, sets: readonly BackupSet[]): boolean {
  const own = sets.findLast((each) => !isBuiltIn(each) && each.cluster_id === set.cluster_id && each.time <= set.time);
  if (!own || !isBuiltIn(set)) return false;
  return set.is_unreachable || listMissingNames(set).some((name) => !listMissingNames(own).includes(name));
}

/**
 * Returns the latest backup set of each cluster that the user may mean. The newest set is not a safe default: it may
 * come from a drill, or from a stack that somebody has just deployed empty. A cluster supersedes another only if it was
 * restored from that cluster's very last set. `allBackupSets` includes suspect sets and sets after the requested time,
 * since they also prove a fork.
 */
function listCandidateSets(
  usable: readonly BackupSet[],
  allBackupSets: readonly BackupSet[],
  ownClusterId: string,
): BackupSet[] {
  const latest = listLatestPerCluster(usable);
  const supersededClusters = listLatestPerCluster(allBackupSets)
    .filter((last) => last.cluster_id !== ownClusterId && latest.some((other) => descendsFrom(other, last)))
    .map(({ cluster_id }) => cluster_id);
  const heads = latest.filter(({ cluster_id }) => !supersededClusters.includes(cluster_id));
  const forks = heads
    .flatMap((set) => findForks(set, allBackupSets))
    .filter(({ cluster_id }) => !supersededClusters.includes(cluster_id));
  return listLatestPerCluster([...forks, ...heads]);
}

function describeChoice(set: BackupSet, ownClusterId: string): string {
  const details = [
    ...(set.cluster_id === ownClusterId ? ['this one'] : []),
    `${formatDockerBytes(set.bytes)} from ${truncateToSecond(set.time)}`,
    ...set.ancestors.slice(-1).map((parent) => describeBackupSetOrigin(set, parent)),
  ];
  return `--cluster ${set.cluster_id} (${details.join(', ')})`;
}

/**
 * Warns if the backup set may come from a drill. That can happen in two ways: the user has picked such a set from a
 * list, or production made no set after the drill, so that the drill looks like a move to a new cluster.
 */
function listOriginWarnings(set: BackupSet, backupSets: readonly BackupSet[], ownClusterId: string): string[] {
  const describeOrigin = (ancestor: string): string =>
    `this set comes from a stack that was ${describeBackupSetOrigin(set, ancestor)}`;
  const forks = findForks(set, backupSets).map(
    ({ cluster_id, id, time }) =>
      `${describeOrigin(cluster_id)}, and may lack the data of that cluster's set ${id} from ${truncateToSecond(time)}`,
  );
  if (forks.length > 0 || set.cluster_id === ownClusterId) return forks;
  return set.ancestors
    .slice(-1)
    .filter((parent) => backupSets.some(({ cluster_id }) => cluster_id === parent))
    .map((parent) => `${describeOrigin(parent)}. If that was only a drill, use --cluster ${parent}`);
}

function createNoSetError({ stack, target, cluster_id, set, at }: BackupSetQuery, hasOthers: boolean): Error {
  const what = [
    set === '' ? `${hasOthers ? 'good ' : ''}backup set` : `backup set ${set}`,
    `of the stack ${stack}`,
    cluster_id && `from the cluster ${cluster_id}`,
    at && `from before ${truncateToSecond(at)}`,
  ];
  const suggestion = '. "swarm stack backups" shows what it has';
  return swarmError('BACKUP_NONE', { target, what: what.filter(Boolean).join(' ') }, { suggestion });
}
